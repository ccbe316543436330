// Values on the heap. They keep a large and rare field from enlarging every Message, and do not change its encoding.
#pragma once

#include <concepts>
#include <memory>
#include <utility>

namespace tally {

// An optional value, encoded like std::optional<T>.
template <class T>
class Boxed {
 public:
  using value_type = T;

  Boxed() = default;
  Boxed(T value) : value_(std::make_unique<T>(std::move(value))) {}  // NOLINT(google-explicit-constructor): as std::optional
  Boxed(const Boxed& other) : value_(other ? std::make_unique<T>(*other) : nullptr) {}
  Boxed(Boxed&&) noexcept = default;
  Boxed& operator=(Boxed other) noexcept {
    value_.swap(other.value_);
    return *this;
  }
  ~Boxed() = default;

  bool has_value() const { return value_ != nullptr; }
  explicit operator bool() const { return has_value(); }
  T& operator*() { return *value_; }
  const T& operator*() const { return *value_; }
  T* operator->() { return value_.get(); }
  const T* operator->() const { return value_.get(); }
  T value_or(const T& otherwise) const { return value_ ? *value_ : otherwise; }

  friend bool operator==(const Boxed& a, const Boxed& b) requires std::equality_comparable<T> {
    return a && b ? *a == *b : a.has_value() == b.has_value();
  }

  T& emplace(T value = {}) { return *(value_ = std::make_unique<T>(std::move(value))); }
  void reset() { value_.reset(); }

 private:
  std::unique_ptr<T> value_;
};

// A required value, encoded like T. After a move it can only be assigned or destroyed.
template <class T>
class Indirect {
 public:
  using value_type = T;

  Indirect(T value = {}) : value_(std::move(value)) {}  // NOLINT(google-explicit-constructor): it stands for a T

  T& operator*() { return *value_; }
  const T& operator*() const { return *value_; }
  T* operator->() { return &*value_; }
  const T* operator->() const { return &*value_; }

 private:
  Boxed<T> value_;
};

}  // namespace tally
