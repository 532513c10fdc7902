// Answer: what a reply of the service means, by its code and text; the status alone says little.
// Pure.

#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>

#include "common/json.h"
#include "common/result.h"
#include "coordinator/providers/softlayer/exchange.h"

namespace skep::coordinator::softlayer {

enum class Meaning : std::uint8_t {
  Well,
  NotSent,       // nothing reached the service
  Lost,          // it may have been done, nobody knows
  Passing,       // said no for now: rate limit
  TokenExpired,  // nothing was done; with another token it would
  NoLogin,       // there is no key, or no token for it: nothing was sent
  NoEntry,       // user, key or link refused: nothing was done
  Missing,       // no such object: nothing was done
  Forbidden,     // to this user of the account: nothing was done
  Refused,       // by a rule of the service: nothing was done
};

struct Answer {
  Meaning meaning = Meaning::Lost;
  Json value;                    // of Well
  std::string code;              // "SoftLayer_Exception_..."
  std::string words;             // what the service said, or what was seen
  bool no_billing_item = false;  // SoftLayer's error says that there is nothing to cancel.

  bool well() const { return meaning == Meaning::Well; }
};

/// Never fails: whatever came has a meaning.  An empty or unreadable 2xx and one that holds
/// {"error": ...} are no success.
Answer read_answer(const Reply& reply);

/// The order was surely not carried out.
bool surely_nothing_done(Meaning meaning);
/// Trying the same again makes sense, where it does no harm.
bool may_pass(Meaning meaning);

/// It stays so until a person has done something.
bool for_a_person(Meaning meaning);

/// As an Error of `what`: "order sw1: the service refuses it: ...".
Error error_of(const Answer& answer, const std::string& what);

}  // namespace skep::coordinator::softlayer
