// A RocksDB file system that encrypts every file. themis_server/security/encrypted_files.py defines the format.
#pragma once

#include <rocksdb/file_system.h>

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>

namespace themis {

using Key = std::array<unsigned char, 32>;

// The data keys of a node, by number. Thread-safe.
class DataKeys {
 public:
  // Returns false if the number already belongs to another key.
  bool Add(uint32_t number, const Key& key);
  std::optional<Key> Find(uint32_t number) const;
  // The highest number, whose key encrypts new files; 0 if there is no key.
  uint32_t Newest() const;

 private:
  mutable std::mutex mutex_;
  std::map<uint32_t, Key> keys_;
};

// Loads the algorithms. Must have returned true before a file system is used.
bool LoadOpenSsl();

std::shared_ptr<rocksdb::FileSystem> NewEncryptedFileSystem(std::shared_ptr<const DataKeys> keys);

}  // namespace themis
