// themis_rocks._native: the classes of rocksdict that the server uses, in raw mode, on the encrypting file system.
//
// As in rocksdict, reading a list of keys, syncing, flushing, compacting and closing release the GIL, and all other
// calls hold it. Iterators and calls in progress keep a closed database open until they end.
#include "python.h"

#include <rocksdb/convenience.h>
#include <rocksdb/db.h>
#include <rocksdb/sst_file_writer.h>
#include <rocksdb/utilities/checkpoint.h>

#include <algorithm>
#include <cstring>

#include "encrypted_file_system.h"

namespace themis {
namespace {

using rocksdb::Slice;
using rocksdb::Status;

PyObject* closed_error = nullptr;

template <typename T>
PyObject* CreateWithoutArguments(PyTypeObject*, PyObject* arguments, PyObject* keywords) {
  static const char* names[] = {nullptr};
  return PyArg_ParseTupleAndKeywords(arguments, keywords, "", const_cast<char**>(names)) ? NewObject<T>() : nullptr;
}

// EncryptedEnv

struct Env {
  std::shared_ptr<DataKeys> keys = std::make_shared<DataKeys>();
  std::shared_ptr<rocksdb::Env> env = rocksdb::NewCompositeEnv(NewEncryptedFileSystem(keys));
};

PyObject* AddKey(PyObject* self, PyObject* arguments) {
  int number;
  Slice secret;
  Key key;
  if (!PyArg_ParseTuple(arguments, "iO&", &number, ToSlice, &secret)) return nullptr;
  if (number < 1 || secret.size() != key.size()) {
    return PyErr_Format(PyExc_ValueError, "a data key has a positive number and %zu bytes", key.size());
  }
  std::memcpy(key.data(), secret.data(), key.size());
  if (!ValueOf<Env>(self).keys->Add(number, key)) {
    return PyErr_Format(PyExc_ValueError, "there is another data key with the number %d", number);
  }
  Py_RETURN_NONE;
}

PyMethodDef env_methods[] = {{"add_key", AddKey, METH_VARARGS}, {}};

struct Options {
  std::shared_ptr<rocksdb::Env> env;
  rocksdb::Options parsed;
};

// Converts a themis_rocks.Options.
int ToOptions(PyObject* object, Options* options) {
  PyObject* exported = PyObject_CallMethod(object, "export", nullptr);
  if (!exported) return 0;
  const char* text;
  Env* env;
  Status status;
  const bool ok = PyArg_ParseTuple(exported, "sO&", &text, ToValue<Env>, &env);
  if (ok) {
    status = rocksdb::GetOptionsFromString(rocksdb::ConfigOptions(), rocksdb::Options(), text, &options->parsed);
    options->env = env->env;
    options->parsed.env = env->env.get();
  }
  Py_DECREF(exported);
  if (!status.ok()) NoneOrRaise(status);
  return ok && status.ok();
}

// ReadOptions

struct ReadOptions {
  rocksdb::ReadOptions options;
  std::optional<std::string> upper_bound;
};

template <auto field>
PyObject* SetReadOption(PyObject* self, PyObject* argument) {
  const size_t value = PyLong_AsSize_t(argument);
  if (PyErr_Occurred()) return nullptr;
  ValueOf<ReadOptions>(self).options.*field = value;
  Py_RETURN_NONE;
}

PyObject* SetUpperBound(PyObject* self, PyObject* argument) {
  Slice bound;
  if (!ToSlice(argument, &bound)) return nullptr;
  ValueOf<ReadOptions>(self).upper_bound = bound.ToString();
  Py_RETURN_NONE;
}

PyMethodDef read_options_methods[] = {
    {"fill_cache", SetReadOption<&rocksdb::ReadOptions::fill_cache>, METH_O},
    {"set_iterate_upper_bound", SetUpperBound, METH_O},
    {"set_max_skippable_internal_keys", SetReadOption<&rocksdb::ReadOptions::max_skippable_internal_keys>, METH_O},
    {"set_readahead_size", SetReadOption<&rocksdb::ReadOptions::readahead_size>, METH_O},
    {"set_total_order_seek", SetReadOption<&rocksdb::ReadOptions::total_order_seek>, METH_O},
    {},
};

// WriteBatch

using Batch = rocksdb::WriteBatch;

PyObject* CreateBatch(PyTypeObject*, PyObject* arguments, PyObject* keywords) {
  static const char* names[] = {"raw_mode", nullptr};
  int raw_mode;
  if (!PyArg_ParseTupleAndKeywords(arguments, keywords, "p", const_cast<char**>(names), &raw_mode)) return nullptr;
  return raw_mode ? NewObject<Batch>() : PyErr_Format(PyExc_ValueError, "only raw mode is supported");
}

template <Status (Batch::*add)(const Slice&, const Slice&)>
PyObject* AddToBatch(PyObject* self, PyObject* const* arguments, Py_ssize_t count) {
  if (count != 2) return PyErr_Format(PyExc_TypeError, "expected 2 arguments, not %zd", count);
  Slice first, second;
  if (!ToSlice(arguments[0], &first) || !ToSlice(arguments[1], &second)) return nullptr;
  return NoneOrRaise((ValueOf<Batch>(self).*add)(first, second));
}

PyObject* DeleteInBatch(PyObject* self, PyObject* argument) {
  Slice key;
  return ToSlice(argument, &key) ? NoneOrRaise(ValueOf<Batch>(self).Delete(key)) : nullptr;
}

PyMethodDef batch_methods[] = {
    {"delete", DeleteInBatch, METH_O},
    {"delete_range", Method(AddToBatch<&Batch::DeleteRange>), METH_FASTCALL},
    {"put", Method(AddToBatch<&Batch::Put>), METH_FASTCALL},
    {},
};

// RdictIter. In these structs a member outlives those below it, which refer to it.

struct OpenDatabase {
  std::shared_ptr<rocksdb::Env> env;
  rocksdb::Options options;
  std::unique_ptr<rocksdb::DB> db;
  bool is_secondary = false;
};

using Database = std::shared_ptr<OpenDatabase>;

enum class Yield { kKeys, kValues, kItems };

struct Iterator {
  Database database;
  std::string upper_bound;
  Slice upper_bound_slice;
  std::unique_ptr<rocksdb::Iterator> cursor;
  Yield yield = Yield::kItems;
  bool backwards = false;
};

rocksdb::Iterator& CursorOf(PyObject* self) { return *ValueOf<Iterator>(self).cursor; }

template <auto seek>
PyObject* Seek(PyObject* self, PyObject* argument) {
  Slice key;
  if (!ToSlice(argument, &key)) return nullptr;
  (CursorOf(self).*seek)(key);
  Py_RETURN_NONE;
}

PyObject* SeekToLast(PyObject* self, PyObject*) {
  CursorOf(self).SeekToLast();
  Py_RETURN_NONE;
}

template <auto step>
PyObject* Step(PyObject* self, PyObject*) {
  if (CursorOf(self).Valid()) (CursorOf(self).*step)();
  Py_RETURN_NONE;
}

template <auto part>
PyObject* Current(PyObject* self, PyObject*) {
  if (!CursorOf(self).Valid()) Py_RETURN_NONE;
  return ToBytes((CursorOf(self).*part)());
}

PyObject* IsValid(PyObject* self, PyObject*) { return PyBool_FromLong(CursorOf(self).Valid()); }

PyObject* CheckStatus(PyObject* self, PyObject*) { return NoneOrRaise(CursorOf(self).status()); }

PyObject* CurrentItem(const rocksdb::Iterator& cursor) {
  PyObject* key = ToBytes(cursor.key());
  PyObject* value = key ? ToBytes(cursor.value()) : nullptr;
  PyObject* item = value ? PyTuple_Pack(2, key, value) : nullptr;
  Py_XDECREF(key);
  Py_XDECREF(value);
  return item;
}

// As in rocksdict, an error ends the iteration silently.
PyObject* YieldNext(PyObject* self) {
  const Iterator& iterator = ValueOf<Iterator>(self);
  rocksdb::Iterator& cursor = *iterator.cursor;
  if (!cursor.Valid()) return nullptr;
  PyObject* found = iterator.yield == Yield::kItems
                        ? CurrentItem(cursor)
                        : ToBytes(iterator.yield == Yield::kKeys ? cursor.key() : cursor.value());
  if (found) iterator.backwards ? cursor.Prev() : cursor.Next();
  return found;
}

PyMethodDef iterator_methods[] = {
    {"key", Current<&rocksdb::Iterator::key>, METH_NOARGS},
    {"next", Step<&rocksdb::Iterator::Next>, METH_NOARGS},
    {"prev", Step<&rocksdb::Iterator::Prev>, METH_NOARGS},
    {"seek", Seek<&rocksdb::Iterator::Seek>, METH_O},
    {"seek_for_prev", Seek<&rocksdb::Iterator::SeekForPrev>, METH_O},
    {"seek_to_last", SeekToLast, METH_NOARGS},
    {"status", CheckStatus, METH_NOARGS},
    {"valid", IsValid, METH_NOARGS},
    {"value", Current<&rocksdb::Iterator::value>, METH_NOARGS},
    {},
};

// Rdict

PyObject* OpenRdict(PyTypeObject*, PyObject* arguments, PyObject* keywords) {
  static const char* names[] = {"path", "options", "access_type", nullptr};
  std::string path, secondary_path;
  Options options;
  if (!PyArg_ParseTupleAndKeywords(arguments, keywords, "O&O&|$O&", const_cast<char**>(names), ToPath, &path, ToOptions,
                                   &options, ToPath, &secondary_path)) {
    return nullptr;
  }
  const auto database = std::make_shared<OpenDatabase>();
  database->env = options.env;
  database->options = options.parsed;
  database->is_secondary = !secondary_path.empty();
  rocksdb::DB* db = nullptr;
  const Status status = database->is_secondary ? rocksdb::DB::OpenAsSecondary(options.parsed, path, secondary_path, &db)
                                               : rocksdb::DB::Open(options.parsed, path, &db);
  if (!status.ok()) return NoneOrRaise(status);
  database->db.reset(db);
  PyObject* self = NewObject<Database>();
  if (self) ValueOf<Database>(self) = database;
  return self;
}

// Makes a method of a function that needs the database open.
template <PyObject* (*method)(const Database&, PyObject*)>
PyObject* IfOpen(PyObject* self, PyObject* arguments) {
  const Database database = ValueOf<Database>(self);
  return database ? method(database, arguments) : PyErr_Format(closed_error, "the database is closed");
}

template <typename Call>
PyObject* CallWithoutGil(Call call) {
  Status status;
  {
    GilRelease release;
    status = call();
  }
  return NoneOrRaise(status);
}

PyObject* ValueOrNone(const Status& status, const Slice& value) {
  if (status.IsNotFound()) Py_RETURN_NONE;
  return status.ok() ? ToBytes(value) : NoneOrRaise(status);
}

// `wanted` is a tuple, so that no other thread can free a key while the GIL is released.
PyObject* GetMany(rocksdb::DB& db, PyObject* wanted) {
  const Py_ssize_t count = PyTuple_Size(wanted);
  std::vector<Slice> keys(count);
  std::vector<rocksdb::PinnableSlice> values(count);
  std::vector<Status> statuses(count);
  for (Py_ssize_t at = 0; at < count; ++at) {
    if (!ToSlice(PyTuple_GetItem(wanted, at), &keys[at])) return nullptr;
  }
  {
    GilRelease release;
    db.MultiGet(rocksdb::ReadOptions(), db.DefaultColumnFamily(), count, keys.data(), values.data(), statuses.data());
  }
  PyObject* found = PyList_New(count);
  for (Py_ssize_t at = 0; found && at < count; ++at) {
    PyObject* value = ValueOrNone(statuses[at], values[at]);
    if (!value || PyList_SetItem(found, at, value) < 0) Py_CLEAR(found);
  }
  return found;
}

PyObject* Get(const Database& database, PyObject* argument) {
  rocksdb::DB& db = *database->db;
  if (PyList_CheckExact(argument)) {
    PyObject* wanted = PyList_AsTuple(argument);
    PyObject* found = wanted ? GetMany(db, wanted) : nullptr;
    Py_XDECREF(wanted);
    return found;
  }
  Slice key;
  if (!ToSlice(argument, &key)) return nullptr;
  rocksdb::PinnableSlice value;
  const Status status = db.Get(rocksdb::ReadOptions(), db.DefaultColumnFamily(), key, &value);
  return ValueOrNone(status, value);
}

PyObject* NewIterator(const Database& database, PyObject* argument) {
  ReadOptions* given;
  PyObject* self = ToValue(argument, &given) ? NewObject<Iterator>() : nullptr;
  if (!self) return nullptr;
  Iterator& iterator = ValueOf<Iterator>(self);
  rocksdb::ReadOptions options = given->options;
  if (given->upper_bound) {
    iterator.upper_bound_slice = iterator.upper_bound = *given->upper_bound;
    options.iterate_upper_bound = &iterator.upper_bound_slice;
  }
  iterator.database = database;
  iterator.cursor.reset(database->db->NewIterator(options));
  return self;
}

template <Yield yield>
PyObject* Iterate(PyObject* self, PyObject* arguments, PyObject* keywords) {
  static const char* names[] = {"backwards", "from_key", "read_opt", nullptr};
  int backwards = false;
  Slice from;
  PyObject* options = Py_None;
  if (!PyArg_ParseTupleAndKeywords(arguments, keywords, "|pO&O", const_cast<char**>(names), &backwards, ToSlice, &from,
                                   &options)) {
    return nullptr;
  }
  PyObject* result = IfOpen<NewIterator>(self, options);
  if (!result) return nullptr;
  Iterator& iterator = ValueOf<Iterator>(result);
  iterator.yield = yield;
  iterator.backwards = backwards;
  backwards ? iterator.cursor->SeekForPrev(from) : iterator.cursor->Seek(from);
  return result;
}

PyObject* Write(const Database& database, PyObject* argument) {
  Batch* batch;
  return ToValue(argument, &batch) ? NoneOrRaise(database->db->Write(rocksdb::WriteOptions(), batch)) : nullptr;
}

PyObject* FlushWal(const Database& database, PyObject* sync) {
  return CallWithoutGil([&] { return database->db->FlushWAL(sync == Py_True); });
}

PyObject* Flush(const Database& database, PyObject* wait) {
  rocksdb::FlushOptions options;
  options.wait = wait == Py_True;
  return CallWithoutGil([&] { return database->db->Flush(options); });
}

// Reads an integer or boolean attribute of one of the option classes in options.py.
bool ReadAttribute(PyObject* object, const char* name, long* value) {
  PyObject* attribute = PyObject_GetAttrString(object, name);
  if (attribute) *value = PyLong_AsLong(attribute);
  Py_XDECREF(attribute);
  return !PyErr_Occurred();
}

PyObject* CompactRange(const Database& database, PyObject* arguments) {
  Slice start, end;
  PyObject* given;
  long exclusive = 0, bottommost = 0;
  if (!PyArg_ParseTuple(arguments, "O&O&O", ToSlice, &start, ToSlice, &end, &given) ||
      !ReadAttribute(given, "exclusive", &exclusive) || !ReadAttribute(given, "bottommost", &bottommost)) {
    return nullptr;
  }
  rocksdb::CompactRangeOptions options;
  options.exclusive_manual_compaction = exclusive;
  options.bottommost_level_compaction = static_cast<rocksdb::BottommostLevelCompaction>(bottommost);
  return CallWithoutGil([&] { return database->db->CompactRange(options, &start, &end); });
}

// Returns -1 if the table is not part of the current state.
int LevelOf(rocksdb::DB& db, const std::string& name) {
  std::vector<rocksdb::LiveFileMetaData> tables;
  db.GetLiveFilesMetaData(&tables);
  for (const auto& table : tables) {
    if (table.relative_filename == name) return table.level;
  }
  return -1;
}

PyObject* LiveFiles(const Database& database, PyObject*) {
  std::vector<rocksdb::LiveFileMetaData> tables;
  database->db->GetLiveFilesMetaData(&tables);
  PyObject* found = PyList_New(tables.size());
  for (size_t at = 0; found && at < tables.size(); ++at) {
    const auto& table = tables[at];
    PyObject* file =
        Py_BuildValue("{sisKsNsN}", "level", table.level, "size", static_cast<unsigned long long>(table.size),
                      "start_key", ToBytes(table.smallestkey), "end_key", ToBytes(table.largestkey));
    if (!file || PyList_SetItem(found, at, file) < 0) Py_CLEAR(found);
  }
  return found;
}

PyObject* CompactFile(const Database& database, PyObject* argument) {
  std::string name;
  if (!ToPath(argument, &name)) return nullptr;
  rocksdb::DB& db = *database->db;
  rocksdb::CompactionJobInfo job;
  Status status;
  {
    GilRelease release;
    const int level = LevelOf(db, name);
    rocksdb::CompactionOptions options;
    options.compression = rocksdb::kDisableCompressionOption;  // that of the level
    if (level == 0) options.output_file_size_limit = database->options.target_file_size_base;
    if (level >= 0) status = db.CompactFiles(options, {name}, std::max(level, 1), -1, nullptr, &job);
    // Another compaction has taken the table, or one that overlaps it.
    if (status.IsAborted() || (status.IsInvalidArgument() && LevelOf(db, name) != level)) status = Status::OK();
  }
  return status.ok() ? PyLong_FromUnsignedLongLong(job.stats.total_output_bytes) : NoneOrRaise(status);
}

PyObject* Ingest(const Database& database, PyObject* arguments) {
  PyObject *files, *given;
  long move_files = 0, allow_blocking_flush = 0;
  if (!PyArg_ParseTuple(arguments, "O!O", &PyList_Type, &files, &given) ||
      !ReadAttribute(given, "move_files", &move_files) ||
      !ReadAttribute(given, "allow_blocking_flush", &allow_blocking_flush)) {
    return nullptr;
  }
  std::vector<std::string> paths(PyList_Size(files));
  for (size_t at = 0; at < paths.size(); ++at) {
    if (!ToPath(PyList_GetItem(files, at), &paths[at])) return nullptr;
  }
  rocksdb::IngestExternalFileOptions options;
  options.move_files = move_files;
  options.allow_blocking_flush = allow_blocking_flush;
  return NoneOrRaise(database->db->IngestExternalFile(paths, options));
}

PyObject* CreateCheckpoint(const Database& database, PyObject* argument) {
  std::string path;
  if (!ToPath(argument, &path)) return nullptr;
  rocksdb::Checkpoint* created = nullptr;
  const Status status = rocksdb::Checkpoint::Create(database->db.get(), &created);
  const std::unique_ptr<rocksdb::Checkpoint> checkpoint(created);
  return NoneOrRaise(status.ok() ? checkpoint->CreateCheckpoint(path) : status);
}

PyObject* IntegerProperty(const Database& database, PyObject* argument) {
  const char* name = PyUnicode_AsUTF8AndSize(argument, nullptr);
  if (!name) return nullptr;
  std::string text;  // some counts, such as the files of a level, exist only as text
  if (!database->db->GetProperty(name, &text)) Py_RETURN_NONE;
  return PyLong_FromString(text.c_str(), nullptr, 10);
}

PyObject* LatestSequenceNumber(const Database& database, PyObject*) {
  return PyLong_FromUnsignedLongLong(database->db->GetLatestSequenceNumber());
}

PyObject* CatchUp(const Database& database, PyObject*) { return NoneOrRaise(database->db->TryCatchUpWithPrimary()); }

PyObject* Close(PyObject* self, PyObject*) {
  Database database = std::move(ValueOf<Database>(self));
  if (!database) return PyErr_Format(closed_error, "the database is closed");
  return CallWithoutGil([&] {
    Status synced, flushed;
    if (!database->is_secondary) {
      synced = database->db->FlushWAL(true);
      flushed = database->db->Flush(rocksdb::FlushOptions());
    }
    database.reset();
    return flushed.ok() ? synced : flushed;
  });
}

// Holds the GIL throughout, so that no other thread finds the database closed, unless it fails to open.
PyObject* ReopenIfUnused(PyObject* self, PyObject*) {
  Database& database = ValueOf<Database>(self);
  if (!database) return PyErr_Format(closed_error, "the database is closed");
  if (database.use_count() > 1 || database->is_secondary) Py_RETURN_FALSE;
  Status status = database->db->FlushWAL(true);
  if (!status.ok()) return NoneOrRaise(status);
  const std::string path = database->db->GetName();
  database->db.reset();
  rocksdb::DB* db = nullptr;
  status = rocksdb::DB::Open(database->options, path, &db);
  if (!status.ok()) {
    database.reset();
    return NoneOrRaise(status);
  }
  database->db.reset(db);
  Py_RETURN_TRUE;
}

PyMethodDef database_methods[] = {
    {"close", Close, METH_NOARGS},
    {"compact_file", IfOpen<CompactFile>, METH_O},
    {"compact_range", IfOpen<CompactRange>, METH_VARARGS},
    {"create_checkpoint", IfOpen<CreateCheckpoint>, METH_O},
    {"flush", IfOpen<Flush>, METH_O},
    {"flush_wal", IfOpen<FlushWal>, METH_O},
    {"get", IfOpen<Get>, METH_O},
    {"ingest_external_file", IfOpen<Ingest>, METH_VARARGS},
    {"items", Method(Iterate<Yield::kItems>), METH_VARARGS | METH_KEYWORDS},
    {"iter", IfOpen<NewIterator>, METH_O},
    {"keys", Method(Iterate<Yield::kKeys>), METH_VARARGS | METH_KEYWORDS},
    {"latest_sequence_number", IfOpen<LatestSequenceNumber>, METH_NOARGS},
    {"live_files", IfOpen<LiveFiles>, METH_NOARGS},
    {"property_int_value", IfOpen<IntegerProperty>, METH_O},
    {"reopen_if_unused", ReopenIfUnused, METH_NOARGS},
    {"try_catch_up_with_primary", IfOpen<CatchUp>, METH_NOARGS},
    {"values", Method(Iterate<Yield::kValues>), METH_VARARGS | METH_KEYWORDS},
    {"write", IfOpen<Write>, METH_O},
    {},
};

// SstFileWriter

struct TableWriter {
  std::shared_ptr<rocksdb::Env> env;
  std::unique_ptr<rocksdb::SstFileWriter> writer;
};

PyObject* CreateTableWriter(PyTypeObject*, PyObject* arguments, PyObject*) {
  Options options;
  PyObject* self = PyArg_ParseTuple(arguments, "O&", ToOptions, &options) ? NewObject<TableWriter>() : nullptr;
  if (!self) return nullptr;
  ValueOf<TableWriter>(self) = {options.env,
                                std::make_unique<rocksdb::SstFileWriter>(rocksdb::EnvOptions(), options.parsed)};
  return self;
}

PyObject* OpenTable(PyObject* self, PyObject* argument) {
  std::string path;
  return ToPath(argument, &path) ? NoneOrRaise(ValueOf<TableWriter>(self).writer->Open(path)) : nullptr;
}

// `del writer[key]` has no value, and writes a tombstone.
int PutInTable(PyObject* self, PyObject* key_object, PyObject* value_object) {
  Slice key, value;
  if (!ToSlice(key_object, &key) || (value_object && !ToSlice(value_object, &value))) return -1;
  rocksdb::SstFileWriter& writer = *ValueOf<TableWriter>(self).writer;
  const Status status = value_object ? writer.Put(key, value) : writer.Delete(key);
  if (status.ok()) return 0;
  NoneOrRaise(status);
  return -1;
}

PyObject* FinishTable(PyObject* self, PyObject*) { return NoneOrRaise(ValueOf<TableWriter>(self).writer->Finish()); }

PyMethodDef table_writer_methods[] = {{"finish", FinishTable, METH_NOARGS}, {"open", OpenTable, METH_O}, {}};

bool AddClasses(PyObject* module) {
  closed_error = PyErr_NewException("themis_rocks.DbClosedError", nullptr, nullptr);
  return closed_error && PyModule_AddObjectRef(module, "DbClosedError", closed_error) == 0 &&
         AddClass<Env>(module, "themis_rocks.EncryptedEnv", CreateWithoutArguments<Env>, env_methods) &&
         AddClass<ReadOptions>(module, "themis_rocks.ReadOptions", CreateWithoutArguments<ReadOptions>,
                               read_options_methods) &&
         AddClass<Batch>(module, "themis_rocks.WriteBatch", CreateBatch, batch_methods) &&
         AddClass<Iterator>(module, "themis_rocks.RdictIter", nullptr, iterator_methods,
                            {Slot(Py_tp_iter, PyObject_SelfIter), Slot(Py_tp_iternext, YieldNext)}) &&
         AddClass<Database>(module, "themis_rocks.Rdict", OpenRdict, database_methods) &&
         AddClass<TableWriter>(module, "themis_rocks.SstFileWriter", CreateTableWriter, table_writer_methods,
                               {Slot(Py_mp_ass_subscript, PutInTable)});
}

PyModuleDef definition = {PyModuleDef_HEAD_INIT, "themis_rocks._native", nullptr, -1};

}  // namespace
}  // namespace themis

PyMODINIT_FUNC PyInit__native() {
  if (!themis::LoadOpenSsl()) return PyErr_Format(PyExc_ImportError, "OpenSSL offers no AES-256-CTR or no HKDF");
  PyObject* module = PyModule_Create(&themis::definition);
  if (module && !themis::AddClasses(module)) Py_CLEAR(module);
  return module;
}
