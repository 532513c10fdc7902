#include "coordinator/render/status/transfer.h"

#include <algorithm>

#include "common/units.h"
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

void transfer_fields(Fields& f, const TransferView& transfer) {
  f("donor", transfer.donor);
  f("copied_bytes", transfer.copied);
  f("total_bytes", transfer.total);
  f("bytes_per_second", transfer.rate);
  f("remaining_s", transfer.remaining);
}

}  // namespace skep::coordinator
