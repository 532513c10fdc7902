#include "coordinator/api/control/view_codec.h"

#include "common/json_codec.h"
#include "coordinator/model/view/view_fields.h"

namespace skep::coordinator {

Json encode_view(const View& view) {
  return encode_json(view);
}

Result<View> decode_view(const Json& json) {
  return decode_json<View>(json);
}

}  // namespace skep::coordinator
