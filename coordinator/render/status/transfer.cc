#include "coordinator/render/status/transfer.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/units.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

std::string progress_bar(Bytes done, Bytes total) {
  constexpr std::uint64_t kWidth = 14;
  const std::uint64_t filled =
      std::min(kWidth, done.count * kWidth / std::max<std::uint64_t>(total.count, 1));
  return "[" + repeat("#", filled) + repeat("-", kWidth - filled) + "]";
}

std::string transfer_text(const TransferView& transfer) {
  std::string text = transfer.donor.empty() ? "SST" : "SST from " + transfer.donor.value;
  if (transfer.total) {
    text += " " + progress_bar(transfer.copied, *transfer.total) + " " +
            format_bytes(transfer.copied) + " / " + format_bytes(*transfer.total);
  } else {
    text += ", " + format_bytes(transfer.copied) + " so far";
  }
  if (transfer.rate.count > 0) text += ", " + format_bytes(transfer.rate) + "/s";
  if (transfer.remaining) text += ", " + long_age(*transfer.remaining) + " left";
  return text;
}

Json transfer_json(const TransferView& transfer) {
  return {{"donor", transfer.donor.value},
          {"copied_bytes", transfer.copied.count},
          {"total_bytes", transfer.total ? Json(transfer.total->count) : Json()},
          {"bytes_per_second", transfer.rate.count},
          {"remaining_s", transfer.remaining ? Json(to_seconds(*transfer.remaining)) : Json()}};
}

}  // namespace skep::coordinator
