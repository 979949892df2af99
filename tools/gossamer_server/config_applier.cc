#include "tools/gossamer_server/config_applier.h"

#include <chrono>
#include <utility>

#include "tools/gossamer_server/bus/bus_calls.h"
#include "tools/gossamer_server/os/crash_report.h"
#include "tools/gossamer_server/os/heap.h"
#include "tools/gossamer_server/os/process_title.h"
#include "tools/gossamer_server/os/resources.h"

namespace gossamer::server {
namespace {

bool IsReady(const std::future<SourceAddresses>& lookup) {
  return lookup.valid() && lookup.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
}

}  // namespace

std::optional<ConfigRefusal> ConfigApplier::Prepare(const ServerConfig& next,
                                                    const std::set<std::string>& changed,
                                                    bool replica) {
  prepared_ = config_;
  static_cast<ServerConfig&>(prepared_) = next;
  prepared_source_ = {};
  if (changed.contains("bind-source-addr")) {
    prepared_source_ = ResolveSource(next.source_address);
    // Most names resolve at once, and then already apply to the next command.
    prepared_source_.wait_for(std::chrono::milliseconds(20));
  }
  if (changed.contains("oom-score-adj") || changed.contains("oom-score-adj-values")) {
    // Only a try shows what the kernel allows, and another directive may yet be refused.
    const absl::Status allowed = oom_score_.Set(next, replica);
    oom_score_.Set(config_, replica).IgnoreError();
    if (!allowed.ok()) return ConfigRefusal{"oom-score-adj", std::string(allowed.message())};
  }
  if (const int64_t room = MakeRoomForClients(next);
      changed.contains("maxclients") && room < next.max_clients) {
    return ConfigRefusal{"maxclients",
                         "The operating system is not able to handle the specified number of "
                         "clients, try with " +
                             std::to_string(room)};
  }
  // A file is read again even if its name is the same.
  const auto tls = changed.lower_bound("tls-");
  if (tls != changed.end() && tls->starts_with("tls-")) {
    absl::Status loaded = LoadTls(&prepared_);
    if (loaded.ok() && prepared_.tls_context != nullptr)
      loaded = prepared_.tls_context->CheckExpiry();
    if (!loaded.ok()) {
      return ConfigRefusal{*tls,
                           "Unable to update TLS configuration: " + std::string(loaded.message())};
    }
  }
  if (const absl::Status more = clients_.AddThreads(next.io_threads); !more.ok()) {
    return ConfigRefusal{"io-threads", std::string(more.message())};
  }
  if (const absl::Status moved = clients_.Move(next); !moved.ok()) {
    const std::string port = next.port != config_.port ? "port" : "tls-port";
    const std::string why(moved.message());
    return next.bind != config_.bind
               ? ConfigRefusal{"bind", "Failed to bind to specified addresses: " + why}
               : ConfigRefusal{port, "Unable to listen on this port: " + why};
  }
  return std::nullopt;
}

void ConfigApplier::Commit(bool replica) {
  config_ = std::exchange(prepared_, {});
  if (prepared_source_.valid()) source_ = std::move(prepared_source_);
  if (IsReady(source_)) config_.source = source_.get();
  log_.SetLevel(config_.log_level);
  log_.SetFormat(config_.log_format, config_.log_stamp);
  oom_score_.Set(config_, replica).IgnoreError();
  ShowTitle(config_);
  EnableCrashReport(config_.logs_crashes);
  PurgeHeapInBackground(config_.purges_in_background);
}

void ConfigApplier::Refresh(Instant now, bool replica) {
  ReloadTls(now);
  if (IsReady(source_)) OnBus(bus_io_, [&] { config_.source = source_.get(); });
  oom_score_.Follow(config_, replica, &log_);
}

void ConfigApplier::ReloadTls(Instant now) {
  const int64_t interval_s = config_.tls.auto_reload_interval_s;
  if (interval_s == 0 || config_.tls_context == nullptr) return;
  if (now - tls_checked_ < Seconds(interval_s)) return;
  tls_checked_ = now;
  if (!config_.tls_context->IsOutdated()) {
    return log_.Write(LogLevel::kDebug, "TLS materials unchanged");
  }
  const auto context = TlsContext::Load(config_);
  if (const absl::Status usable = context.ok() ? (*context)->CheckExpiry() : context.status();
      !usable.ok()) {
    return log_.Warning("TLS materials not reloaded; keeping the previous ones: " +
                        std::string(usable.message()));
  }
  // The bus reads the configuration, too.
  OnBus(bus_io_, [&] { config_.tls_context = *context; });
  log_.Notice("TLS materials reloaded successfully");
}

}  // namespace gossamer::server
