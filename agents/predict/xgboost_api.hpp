// The types of the functions that Wardom looks up in libxgboost, by their names there, so that the
// build needs no header of it. They are the same from version 1.7 to 3.0.
#pragma once

#include <cstdint>

namespace wardom::predict::xgboost_api {

using Handle = void*;  // of a matrix or a booster
using Size = std::uint64_t;

using XGBGetLastError = const char*();
using XGDMatrixCreateFromMat = int(const float*, Size, Size, float, Handle*);
using XGDMatrixSetFloatInfo = int(Handle, const char*, const float*, Size);
using XGDMatrixFree = int(Handle);
using XGBoosterCreate = int(const Handle*, Size, Handle*);
using XGBoosterSetParam = int(Handle, const char*, const char*);
using XGBoosterUpdateOneIter = int(Handle, int, Handle);
using XGBoosterSaveModelToBuffer = int(Handle, const char*, Size*, const char**);
using XGBoosterFree = int(Handle);

}  // namespace wardom::predict::xgboost_api
