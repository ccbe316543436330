// A wrapper around XGBoost's C API. The library is loaded with dlopen, so that only training needs it.
#include "app/training/xgboost.hpp"

#include <dlfcn.h>

#include <cstdlib>
#include <limits>

namespace tally::training {
namespace {

using Handle = void*;
using Length = std::uint64_t;

constexpr const char* names[] = {"libxgboost.so.0", "libxgboost.so"};
constexpr int as_margin = 1;

}  // namespace

// The subset of XGBoost's C API that is used here. The signatures are stable since 1.0, and saving to a buffer exists since 1.6.
struct XgBoost::Functions {
  const char* (*last_error)();
  void (*version)(int*, int*, int*);
  int (*matrix)(const float*, Length, Length, float, Handle*);
  int (*matrix_floats)(Handle, const char*, const float*, Length);
  int (*free_matrix)(Handle);
  int (*booster)(const Handle*, Length, Handle*);
  int (*free_booster)(Handle);
  int (*set)(Handle, const char*, const char*);
  int (*add_tree)(Handle, int, Handle);
  int (*save)(Handle, const char*, Length*, const char**);
  int (*load)(Handle, const void*, Length);
  int (*predict)(Handle, Handle, int, unsigned, int, Length*, const float**);

  void check(int code) const {
    if (code != 0) throw TrainerError(std::string("XGBoost: ") + last_error());
  }

  // An XGBoost handle that the destructor frees.
  struct ScopedHandle {
    explicit ScopedHandle(int (*with)(Handle)) : free(with) {}
    ~ScopedHandle() {
      if (handle) free(handle);
    }
    ScopedHandle(const ScopedHandle&) = delete;
    ScopedHandle& operator=(const ScopedHandle&) = delete;
    int (*free)(Handle);
    Handle handle = nullptr;
  };

  void fill(ScopedHandle& to, const Matrix& rows) const {
    check(matrix(rows.values.data(), rows.rows(), rows.columns, std::numeric_limits<float>::quiet_NaN(), &to.handle));
  }
};

XgBoost::XgBoost() : api_(std::make_unique<Functions>()) {
  ::setenv("OMP_WAIT_POLICY", "passive", 0);  // otherwise idle OpenMP threads busy-wait
  for (const char* name : names)
    if (!library_) library_ = ::dlopen(name, RTLD_NOW | RTLD_LOCAL);
  if (!library_)
    throw TrainerError("training needs XGBoost, which is not installed. Install it with `apt-get install libxgboost-dev`");
  const auto find = [this](const char* name, auto& function) {
    void* found = ::dlsym(library_, name);
    if (!found)
      throw TrainerError(std::string("the installed XGBoost is too old. Upgrade it to a version that provides ") + name);
    function = reinterpret_cast<std::remove_reference_t<decltype(function)>>(found);
  };
  find("XGBGetLastError", api_->last_error);
  find("XGBoostVersion", api_->version);
  find("XGDMatrixCreateFromMat", api_->matrix);
  find("XGDMatrixSetFloatInfo", api_->matrix_floats);
  find("XGDMatrixFree", api_->free_matrix);
  find("XGBoosterCreate", api_->booster);
  find("XGBoosterFree", api_->free_booster);
  find("XGBoosterSetParam", api_->set);
  find("XGBoosterUpdateOneIter", api_->add_tree);
  find("XGBoosterSaveModelToBuffer", api_->save);
  find("XGBoosterLoadModelFromBuffer", api_->load);
  find("XGBoosterPredict", api_->predict);
}

// The library is never unloaded, because its threads may still be running.
XgBoost::~XgBoost() = default;

std::string XgBoost::version() const {
  int major = 0, minor = 0, patch = 0;
  api_->version(&major, &minor, &patch);
  return std::to_string(major) + '.' + std::to_string(minor) + '.' + std::to_string(patch);
}

std::string XgBoost::train(const Matrix& rows, const std::vector<float>& labels, const std::vector<float>& weights,
                           const BoostingParameters& terms) const {
  Functions::ScopedHandle matrix(api_->free_matrix), booster(api_->free_booster);
  api_->fill(matrix, rows);
  api_->check(api_->matrix_floats(matrix.handle, "label", labels.data(), labels.size()));
  api_->check(api_->matrix_floats(matrix.handle, "weight", weights.data(), weights.size()));
  api_->check(api_->booster(&matrix.handle, 1, &booster.handle));
  const std::pair<const char*, std::string> settings[] = {
      {"objective", "binary:logistic"},
      {"base_score", "0.5"},
      {"tree_method", "hist"},
      {"nthread", "1"},
      {"verbosity", "0"},
      {"seed", std::to_string(terms.seed % std::numeric_limits<std::int32_t>::max())},
      {"max_depth", std::to_string(terms.depth)},
      {"eta", std::to_string(terms.rate)},
      {"min_child_weight", std::to_string(terms.leaf_weight / 4)},  // XGBoost sums Hessians, which are 1/4 per sample at p = 0.5
      {"subsample", "0.5"},
      {"colsample_bytree", "0.7"},
  };
  for (const auto& [name, value] : settings) api_->check(api_->set(booster.handle, name, value.c_str()));
  for (int tree = 0; tree < terms.trees; ++tree) api_->check(api_->add_tree(booster.handle, tree, matrix.handle));
  Length length = 0;
  const char* bytes = nullptr;
  api_->check(api_->save(booster.handle, R"({"format": "json"})", &length, &bytes));
  return {bytes, length};
}

std::vector<float> XgBoost::margins(const std::string& model, const Matrix& rows) const {
  Functions::ScopedHandle matrix(api_->free_matrix), booster(api_->free_booster);
  api_->fill(matrix, rows);
  api_->check(api_->booster(nullptr, 0, &booster.handle));
  api_->check(api_->load(booster.handle, model.data(), model.size()));
  api_->check(api_->set(booster.handle, "nthread", "1"));
  Length length = 0;
  const float* predictions = nullptr;
  api_->check(api_->predict(booster.handle, matrix.handle, as_margin, 0, 0, &length, &predictions));
  return {predictions, predictions + length};
}

}  // namespace tally::training
