// Keeps the record types of recycled logs from RocksDB 9.8, which trusts a type before it has verified the checksum: it
// loops forever on one in the middle of a log, and silently ignores a log that starts with one. No log is recycled here,
// so such a type is damage. The format: https://github.com/facebook/rocksdb/wiki/Write-Ahead-Log-File-Format
#pragma once

#include <rocksdb/slice.h>

#include <cstdint>
#include <string>

namespace themis {

// Whether a file is a write-ahead log or a manifest.
inline bool HoldsRecords(const std::string& path) {
  const rocksdb::Slice name(path.c_str() + (path.rfind('/') + 1));
  return name.ends_with(".log") || name.starts_with("MANIFEST-");
}

// Follows the record headers of one file.
class RecordTypes {
 public:
  // Takes the file's next bytes, and replaces each recyclable type with one that merely fails the checksum.
  void Sanitize(uint64_t offset, char* data, size_t size) {
    while (header_ + field_ < offset + size) {
      char& byte = data[header_ + field_ - offset];
      if (field_ < kTypeAt) {
        length_ |= uint64_t{static_cast<unsigned char>(byte)} << 8 * (field_++ - kLengthAt);
        continue;
      }
      if ((byte >= kRecyclableFull && byte <= kRecyclableLast) || byte == kRecyclableTimestampSize) byte = kUnknown;
      const uint64_t end = header_ + kHeaderBytes + length_, block_end = (header_ / kBlockBytes + 1) * kBlockBytes;
      header_ = end + kHeaderBytes > block_end ? block_end : end;
      field_ = kLengthAt;
      length_ = 0;
    }
  }

 private:
  static constexpr uint64_t kBlockBytes = 32 << 10, kHeaderBytes = 7, kLengthAt = 4, kTypeAt = 6;
  static constexpr char kRecyclableFull = 5, kRecyclableLast = 8, kRecyclableTimestampSize = 11, kUnknown = 0x7F;

  uint64_t header_ = 0;
  uint64_t field_ = kLengthAt;  // the next byte of the header to look at; a header may span two reads
  uint64_t length_ = 0;
};

}  // namespace themis
