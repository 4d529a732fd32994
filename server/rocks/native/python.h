// Helpers for exposing C++ values as objects of Python's stable ABI.
#pragma once

#define PY_SSIZE_T_CLEAN
#define Py_LIMITED_API 0x030B0000
#include <Python.h>
#include <rocksdb/slice.h>
#include <rocksdb/status.h>

#include <new>
#include <string>
#include <vector>

namespace themis {

// A Python object that holds a T.
template <typename T>
struct Object {
  PyObject_HEAD
  T value;
  static inline PyTypeObject* type = nullptr;
};

template <typename T>
T& ValueOf(PyObject* object) {
  return reinterpret_cast<Object<T>*>(object)->value;
}

template <typename T>
PyObject* NewObject() {
  PyObject* object = PyType_GenericAlloc(Object<T>::type, 0);
  if (object) new (&ValueOf<T>(object)) T();
  return object;
}

template <typename T>
void DeleteObject(PyObject* object) {
  ValueOf<T>(object).~T();
  PyObject_Free(object);
  Py_DECREF(reinterpret_cast<PyObject*>(Object<T>::type));
}

// The following converters also serve as `O&` of PyArg_Parse; they return 0 with an exception set.

template <typename T>
int ToValue(PyObject* object, T** value) {
  if (Py_TYPE(object) != Object<T>::type) {
    PyErr_Format(PyExc_TypeError, "expected %R, not %R", Object<T>::type, Py_TYPE(object));
    return 0;
  }
  *value = &ValueOf<T>(object);
  return 1;
}

inline int ToSlice(PyObject* object, rocksdb::Slice* slice) {
  char* data;
  Py_ssize_t size;
  if (PyBytes_AsStringAndSize(object, &data, &size) < 0) return 0;
  *slice = rocksdb::Slice(data, size);
  return 1;
}

inline int ToPath(PyObject* object, std::string* path) {
  PyObject* encoded;
  if (!PyUnicode_FSConverter(object, &encoded)) return 0;
  *path = PyBytes_AsString(encoded);
  Py_DECREF(encoded);
  return 1;
}

inline PyObject* ToBytes(const rocksdb::Slice& slice) { return PyBytes_FromStringAndSize(slice.data(), slice.size()); }

// Returns None, or raises a plain Exception with RocksDB's message, as rocksdict does.
inline PyObject* NoneOrRaise(const rocksdb::Status& status) {
  if (status.ok()) Py_RETURN_NONE;
  return PyErr_Format(PyExc_Exception, "%s", status.ToString().c_str());
}

// Releases the GIL for its lifetime.
class GilRelease {
 public:
  GilRelease() : state_(PyEval_SaveThread()) {}
  GilRelease(const GilRelease&) = delete;
  ~GilRelease() { PyEval_RestoreThread(state_); }

 private:
  PyThreadState* state_;
};

template <typename Function>
PyCFunction Method(Function* function) {
  return reinterpret_cast<PyCFunction>(reinterpret_cast<void*>(function));
}

template <typename Function>
PyType_Slot Slot(int slot, Function* function) {
  return {slot, reinterpret_cast<void*>(function)};
}

// Adds the class of T to a module. Without `create`, Python code cannot instantiate it.
template <typename T>
bool AddClass(PyObject* module, const char* name, newfunc create, PyMethodDef* methods,
              std::vector<PyType_Slot> slots = {}) {
  if (create) slots.push_back(Slot(Py_tp_new, create));
  slots.insert(slots.end(), {Slot(Py_tp_dealloc, DeleteObject<T>), {Py_tp_methods, methods}, {0, nullptr}});
  const unsigned flags = Py_TPFLAGS_DEFAULT | (create ? 0 : Py_TPFLAGS_DISALLOW_INSTANTIATION);
  PyType_Spec spec = {name, sizeof(Object<T>), 0, flags, slots.data()};
  Object<T>::type = reinterpret_cast<PyTypeObject*>(PyType_FromSpec(&spec));
  return Object<T>::type && PyModule_AddType(module, Object<T>::type) == 0;
}

}  // namespace themis
