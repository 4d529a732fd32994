// Invariant: a file's key encrypts each offset once. Every new file gets a random salt, and so a key of its own; a file
// is only ever appended to, by the handle that created it, until the first error.
#include "encrypted_file_system.h"

#include <openssl/core_names.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/kdf.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <string>
#include <string_view>

#include "record_types.h"

namespace themis {
namespace {

using rocksdb::FileOptions;
using rocksdb::FSRandomAccessFile;
using rocksdb::FSWritableFile;
using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;
using rocksdb::Slice;

constexpr std::string_view kMagic = "THEMISE1";
constexpr size_t kNumberAt = 8, kNumberBytes = 4;
constexpr size_t kSaltAt = 12, kSaltBytes = 32;
constexpr size_t kCheckAt = 44, kCheckBytes = 16;
constexpr size_t kPageBytes = 4096;
constexpr size_t kHeaderBytes = kPageBytes;
constexpr size_t kBlockBytes = 16;
constexpr size_t kPieceBytes = 1 << 20;

EVP_CIPHER* aes_ctr = nullptr;
EVP_KDF* hkdf = nullptr;

void PutBigEndian(uint64_t value, unsigned char* to, size_t size) {
  for (; size > 0; value >>= 8) to[--size] = value & 0xFF;
}

IOStatus OpenSslFailure() { return IOStatus::IOError("OpenSSL failed to encrypt or decrypt"); }

IOStatus RewriteRefusal(const std::string& path) {
  return IOStatus::NotSupported("an encrypted file is written only once", path);
}

// AES-256-CTR under the key of one file.
class FileCipher {
 public:
  ~FileCipher() { OPENSSL_cleanse(derived_, sizeof derived_); }

  // Fills in the zeroed header of a new file.
  IOStatus Create(const DataKeys& keys, unsigned char* header) {
    const uint32_t number = keys.Newest();
    const auto key = keys.Find(number);
    if (!key) return IOStatus::IOError("there is no data key to encrypt a file with");
    std::memcpy(header, kMagic.data(), kMagic.size());
    PutBigEndian(number, header + kNumberAt, kNumberBytes);
    if (getentropy(header + kSaltAt, kSaltBytes) != 0) return IOStatus::IOError("the system gave no random bytes");
    if (!Derive(*key, header)) return OpenSslFailure();
    std::memcpy(header + kCheckAt, check(), kCheckBytes);
    return IOStatus::OK();
  }

  IOStatus Open(const DataKeys& keys, const unsigned char* header, const std::string& path) {
    if (std::memcmp(header, kMagic.data(), kMagic.size()) != 0) {
      return IOStatus::Corruption(path, "it is not encrypted, or its header is damaged");
    }
    uint32_t number = 0;
    for (size_t at = 0; at < kNumberBytes; ++at) number = number << 8 | header[kNumberAt + at];
    const auto key = keys.Find(number);
    if (!key) return IOStatus::IOError(path, "its data key " + std::to_string(number) + " is not in the keyring");
    if (!Derive(*key, header)) return OpenSslFailure();
    if (CRYPTO_memcmp(check(), header + kCheckAt, kCheckBytes) != 0) {
      return IOStatus::Corruption(path, "it was encrypted with another keyring, or its header is damaged");
    }
    return IOStatus::OK();
  }

  // Encrypts or decrypts the content at `offset`; `from` may equal `to`. Thread-safe.
  IOStatus Apply(uint64_t offset, const char* from, char* to, size_t size) const {
    unsigned char counter[kBlockBytes] = {}, skipped[kBlockBytes] = {};
    PutBigEndian(offset / kBlockBytes, counter, kBlockBytes);
    EVP_CIPHER_CTX* context = ThreadContext();
    int written = 0;
    bool ok = context && EVP_EncryptInit_ex2(context, nullptr, derived_, counter, nullptr) &&
              EVP_EncryptUpdate(context, skipped, &written, skipped, offset % kBlockBytes);
    for (size_t at = 0; ok && at < size; at += kPieceBytes) {
      ok = EVP_EncryptUpdate(context, reinterpret_cast<unsigned char*>(to + at), &written,
                             reinterpret_cast<const unsigned char*>(from + at), std::min(kPieceBytes, size - at));
    }
    return ok ? IOStatus::OK() : OpenSslFailure();
  }

 private:
  static EVP_CIPHER_CTX* ThreadContext() {
    thread_local std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)> context(nullptr, EVP_CIPHER_CTX_free);
    if (!context) {
      context.reset(EVP_CIPHER_CTX_new());
      if (context && !EVP_EncryptInit_ex2(context.get(), aes_ctr, nullptr, nullptr, nullptr)) context.reset();
    }
    return context.get();
  }

  bool Derive(Key key, const unsigned char* header) {
    auto* fields = const_cast<unsigned char*>(header);
    char digest[] = "SHA256";
    const OSSL_PARAM parameters[] = {
        OSSL_PARAM_construct_utf8_string(OSSL_KDF_PARAM_DIGEST, digest, 0),
        OSSL_PARAM_construct_octet_string(OSSL_KDF_PARAM_KEY, key.data(), key.size()),
        OSSL_PARAM_construct_octet_string(OSSL_KDF_PARAM_SALT, fields + kSaltAt, kSaltBytes),
        OSSL_PARAM_construct_octet_string(OSSL_KDF_PARAM_INFO, fields, kSaltAt),
        OSSL_PARAM_construct_end(),
    };
    EVP_KDF_CTX* context = EVP_KDF_CTX_new(hkdf);
    const bool ok = context && EVP_KDF_derive(context, derived_, sizeof derived_, parameters) > 0;
    EVP_KDF_CTX_free(context);
    return ok;
  }

  const unsigned char* check() const { return derived_ + sizeof(Key); }

  unsigned char derived_[sizeof(Key) + kCheckBytes] = {};
};

// Returns how many of a page's stored bytes to decrypt. The rest are zeros that a power failure left unwritten, and must
// stay zeros: RocksDB skips those in a log, whereas noise is corruption.
size_t WrittenBytes(const char* page, size_t size) {
  constexpr size_t kRecordHeaderBytes = 7, kChecksumBytes = 4;
  size_t end = size;
  while (end > 0 && page[end - 1] == 0) --end;
  if (size - end < kRecordHeaderBytes) return size;
  // Ciphertext may itself end in a zero or two. The margin is the checksum, which RocksDB ignores in a zeroed header.
  return end == 0 ? 0 : end + kChecksumBytes;
}

// Reads the content of a file at any offset. It is empty until `ReadHeader` has found content.
class RandomAccessFile final : public FSRandomAccessFile {
 public:
  RandomAccessFile(std::unique_ptr<FSRandomAccessFile> raw, std::shared_ptr<const DataKeys> keys, std::string path)
      : raw_(std::move(raw)), keys_(std::move(keys)), path_(std::move(path)) {}

  // A file that is no longer than a header is empty: its writer crashed, or has not got further yet.
  IOStatus ReadHeader() {
    if (has_content_) return IOStatus::OK();
    char buffer[kHeaderBytes + 1];
    Slice found;
    IOStatus status = raw_->Read(0, sizeof buffer, IOOptions(), &found, buffer, nullptr);
    if (!status.ok() || found.size() <= kHeaderBytes) return status;
    status = cipher_.Open(*keys_, reinterpret_cast<const unsigned char*>(found.data()), path_);
    has_content_ = status.ok();
    return status;
  }

  IOStatus Read(uint64_t offset, size_t size, const IOOptions& options, Slice* result, char* scratch,
                IODebugContext* debug) const override {
    IOStatus status = ReadStored(offset, size, options, result, scratch, debug);
    return status.ok() ? Decrypt(offset, scratch, result->size()) : status;
  }

  // Reads ciphertext. The plain file is not memory-mapped, so the result is in `scratch`.
  IOStatus ReadStored(uint64_t offset, size_t size, const IOOptions& options, Slice* result, char* scratch,
                      IODebugContext* debug) const {
    *result = Slice(scratch, 0);
    return has_content_ ? raw_->Read(kHeaderBytes + offset, size, options, result, scratch, debug) : IOStatus::OK();
  }

  IOStatus Decrypt(uint64_t offset, char* data, size_t size) const { return cipher_.Apply(offset, data, data, size); }

  IOStatus Prefetch(uint64_t offset, size_t size, const IOOptions& options, IODebugContext* debug) override {
    return raw_->Prefetch(kHeaderBytes + offset, size, options, debug);
  }

  void Hint(AccessPattern pattern) override { raw_->Hint(pattern); }

 private:
  std::unique_ptr<FSRandomAccessFile> raw_;
  std::shared_ptr<const DataKeys> keys_;
  std::string path_;
  FileCipher cipher_;
  bool has_content_ = false;
};

// Follows a file that may still grow: a secondary instance opens a log before its header is written.
class SequentialFile final : public rocksdb::FSSequentialFile {
 public:
  SequentialFile(std::unique_ptr<RandomAccessFile> file, const std::string& path) : file_(std::move(file)) {
    if (HoldsRecords(path)) record_types_.emplace();
  }

  IOStatus Read(size_t size, const IOOptions& options, Slice* result, char* scratch, IODebugContext* debug) override {
    *result = Slice(scratch, 0);
    IOStatus status = file_->ReadHeader();
    if (status.ok()) status = file_->ReadStored(offset_, size, options, result, scratch, debug);
    for (size_t at = 0; status.ok() && at < result->size();) {
      const size_t in_page = std::min<size_t>(kPageBytes - offset_ % kPageBytes, result->size() - at);
      status = file_->Decrypt(offset_, scratch + at, WrittenBytes(scratch + at, in_page));
      if (record_types_) record_types_->Sanitize(offset_, scratch + at, in_page);
      at += in_page;
      offset_ += in_page;
    }
    if (!status.ok()) *result = Slice(scratch, 0);
    return status;
  }

  IOStatus Skip(uint64_t size) override {
    if (record_types_) return IOStatus::NotSupported("a log is read without gaps");
    offset_ += size;
    return IOStatus::OK();
  }

 private:
  std::unique_ptr<RandomAccessFile> file_;
  std::optional<RecordTypes> record_types_;
  uint64_t offset_ = 0;
};

// Appends to a new file. The header is written with the first content, so that creating a file needs no disk space.
class WritableFile final : public FSWritableFile {
 public:
  WritableFile(std::unique_ptr<FSWritableFile> raw, std::shared_ptr<const DataKeys> keys, std::string path)
      : raw_(std::move(raw)), keys_(std::move(keys)), path_(std::move(path)) {}

  // Makes this a handle of an existing file, which can only be synced.
  void Freeze(uint64_t size) {
    size_ = size;
    failure_ = RewriteRefusal(path_);
  }

  using FSWritableFile::Append;
  IOStatus Append(const Slice& data, const IOOptions& options, IODebugContext* debug) override {
    // A failed write may have stored a part, so a later one would reuse its offsets.
    if (failure_.ok() && size_ == 0 && !data.empty()) failure_ = WriteHeader(options, debug);
    for (size_t at = 0; failure_.ok() && at < data.size(); at += kPieceBytes) {
      const size_t size = std::min(kPieceBytes, data.size() - at);
      if (buffer_.size() < size) buffer_.resize(size);
      failure_ = cipher_.Apply(size_, data.data() + at, buffer_.data(), size);
      if (failure_.ok()) failure_ = raw_->Append(Slice(buffer_.data(), size), options, debug);
      if (failure_.ok()) size_ += size;
    }
    return failure_;
  }

  IOStatus Truncate(uint64_t, const IOOptions&, IODebugContext*) override { return RewriteRefusal(path_); }
  IOStatus Close(const IOOptions& options, IODebugContext* debug) override { return raw_->Close(options, debug); }
  IOStatus Flush(const IOOptions& options, IODebugContext* debug) override { return raw_->Flush(options, debug); }
  IOStatus Sync(const IOOptions& options, IODebugContext* debug) override { return raw_->Sync(options, debug); }
  IOStatus Fsync(const IOOptions& options, IODebugContext* debug) override { return raw_->Fsync(options, debug); }
  bool IsSyncThreadSafe() const override { return raw_->IsSyncThreadSafe(); }
  uint64_t GetFileSize(const IOOptions&, IODebugContext*) override { return size_; }

 private:
  // The header is synced first, so content behind a bad header is damage and never the result of a crash. The info
  // log is exempt: RocksDB does not read it, and every query worker starts one.
  IOStatus WriteHeader(const IOOptions& options, IODebugContext* debug) {
    unsigned char header[kHeaderBytes] = {};
    IOStatus status = cipher_.Create(*keys_, header);
    if (status.ok()) status = raw_->Append(Slice(reinterpret_cast<char*>(header), sizeof header), options, debug);
    if (status.ok() && !Slice(path_).ends_with("/LOG")) status = raw_->Sync(options, debug);
    return status;
  }

  std::unique_ptr<FSWritableFile> raw_;
  std::shared_ptr<const DataKeys> keys_;
  std::string path_;
  FileCipher cipher_;
  std::string buffer_;
  uint64_t size_ = 0;
  IOStatus failure_;
};

FileOptions Buffered(FileOptions options) {
  options.use_mmap_reads = options.use_mmap_writes = options.use_direct_reads = options.use_direct_writes = false;
  return options;
}

// Overrides every operation that reads or writes content, or reports a size.
class EncryptedFileSystem final : public rocksdb::FileSystemWrapper {
 public:
  explicit EncryptedFileSystem(std::shared_ptr<const DataKeys> keys)
      : FileSystemWrapper(FileSystem::Default()), keys_(std::move(keys)) {}

  const char* Name() const override { return "ThemisEncryptedFileSystem"; }

  IOStatus NewSequentialFile(const std::string& path, const FileOptions& options,
                             std::unique_ptr<rocksdb::FSSequentialFile>* result, IODebugContext* debug) override {
    std::unique_ptr<RandomAccessFile> file;
    IOStatus status = OpenForReading(path, options, &file, debug);
    if (status.ok()) *result = std::make_unique<SequentialFile>(std::move(file), path);
    return status;
  }

  IOStatus NewRandomAccessFile(const std::string& path, const FileOptions& options,
                               std::unique_ptr<FSRandomAccessFile>* result, IODebugContext* debug) override {
    std::unique_ptr<RandomAccessFile> file;
    IOStatus status = OpenForReading(path, options, &file, debug);
    if (status.ok()) *result = std::move(file);
    return status;
  }

  IOStatus NewWritableFile(const std::string& path, const FileOptions& options,
                           std::unique_ptr<FSWritableFile>* result, IODebugContext* debug) override {
    std::unique_ptr<FSWritableFile> raw;
    IOStatus status = target()->NewWritableFile(path, Buffered(options), &raw, debug);
    if (status.ok()) *result = std::make_unique<WritableFile>(std::move(raw), keys_, path);
    return status;
  }

  // Ingestion reopens a file to sync it.
  IOStatus ReopenWritableFile(const std::string& path, const FileOptions& options,
                              std::unique_ptr<FSWritableFile>* result, IODebugContext* debug) override {
    uint64_t size = 0;
    std::unique_ptr<FSWritableFile> raw;
    IOStatus status = GetFileSize(path, IOOptions(), &size, debug);
    if (status.ok()) status = target()->ReopenWritableFile(path, Buffered(options), &raw, debug);
    if (!status.ok()) return status;
    auto file = std::make_unique<WritableFile>(std::move(raw), keys_, path);
    file->Freeze(size);
    *result = std::move(file);
    return status;
  }

  IOStatus ReuseWritableFile(const std::string&, const std::string& old_path, const FileOptions&,
                             std::unique_ptr<FSWritableFile>*, IODebugContext*) override {
    return RewriteRefusal(old_path);
  }

  IOStatus NewRandomRWFile(const std::string& path, const FileOptions&, std::unique_ptr<rocksdb::FSRandomRWFile>*,
                           IODebugContext*) override {
    return RewriteRefusal(path);
  }

  IOStatus NewMemoryMappedFileBuffer(const std::string& path,
                                     std::unique_ptr<rocksdb::MemoryMappedFileBuffer>*) override {
    return RewriteRefusal(path);
  }

  IOStatus Truncate(const std::string& path, size_t, const IOOptions&, IODebugContext*) override {
    return RewriteRefusal(path);
  }

  IOStatus GetFileSize(const std::string& path, const IOOptions& options, uint64_t* size,
                       IODebugContext* debug) override {
    IOStatus status = target()->GetFileSize(path, options, size, debug);
    if (status.ok()) *size -= std::min<uint64_t>(*size, kHeaderBytes);
    return status;
  }

  // The wrapper would pass these two on to the plain file system; the base class builds them from the methods above.
  IOStatus GetChildrenFileAttributes(const std::string& directory, const IOOptions& options,
                                     std::vector<rocksdb::FileAttributes>* result, IODebugContext* debug) override {
    return FileSystem::GetChildrenFileAttributes(directory, options, result, debug);
  }

  IOStatus NewLogger(const std::string& path, const IOOptions& options, std::shared_ptr<rocksdb::Logger>* result,
                     IODebugContext* debug) override {
    return FileSystem::NewLogger(path, options, result, debug);
  }

  void SupportedOps(int64_t& operations) override { operations = 0; }

 private:
  IOStatus OpenForReading(const std::string& path, const FileOptions& options,
                          std::unique_ptr<RandomAccessFile>* result, IODebugContext* debug) {
    std::unique_ptr<FSRandomAccessFile> raw;
    IOStatus status = target()->NewRandomAccessFile(path, Buffered(options), &raw, debug);
    if (!status.ok()) return status;
    *result = std::make_unique<RandomAccessFile>(std::move(raw), keys_, path);
    return (*result)->ReadHeader();
  }

  std::shared_ptr<const DataKeys> keys_;
};

}  // namespace

bool DataKeys::Add(uint32_t number, const Key& key) {
  std::lock_guard lock(mutex_);
  return keys_.emplace(number, key).first->second == key;
}

std::optional<Key> DataKeys::Find(uint32_t number) const {
  std::lock_guard lock(mutex_);
  const auto found = keys_.find(number);
  return found == keys_.end() ? std::nullopt : std::optional(found->second);
}

uint32_t DataKeys::Newest() const {
  std::lock_guard lock(mutex_);
  return keys_.empty() ? 0 : keys_.rbegin()->first;
}

bool LoadOpenSsl() {
  // The bundled library would look for its configuration where it was built; and RocksDB's threads outlive `exit`.
  if (!OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG | OPENSSL_INIT_NO_ATEXIT, nullptr)) return false;
  aes_ctr = EVP_CIPHER_fetch(nullptr, "AES-256-CTR", nullptr);
  hkdf = EVP_KDF_fetch(nullptr, "HKDF", nullptr);
  return aes_ctr && hkdf;
}

std::shared_ptr<rocksdb::FileSystem> NewEncryptedFileSystem(std::shared_ptr<const DataKeys> keys) {
  return std::make_shared<EncryptedFileSystem>(std::move(keys));
}

}  // namespace themis
