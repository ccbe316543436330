// Runs a certificate operation, and converts its certificate and file errors to CommandFailed.
#pragma once

#include <system_error>

#include "actors/host/cluster/certificate.hpp"
#include "app/exit_code.hpp"

namespace tally {

template <class Operation>
void with_certificates(const Operation& operation) {
  try {
    operation();
  } catch (const cluster::CertificateError& error) {
    throw CommandFailed(exit_failed, error.what());
  } catch (const std::system_error& error) {
    throw CommandFailed(exit_failed, error.what());
  }
}

}  // namespace tally
