#include "coordinator/store/identity.h"

#include <fmt/format.h>

namespace skep::coordinator {

Result<Identity> load_or_create_identity(Ledger& ledger, Random& random) {
  const Facts& facts = ledger.facts();
  const auto cluster = facts.find(fact::kClusterId);
  const auto term = facts.find(fact::kTerm);
  const auto instance = facts.find(fact::kInstanceId);
  if (!cluster && !term && !instance) {
    Identity created{.cluster = ClusterId(fmt::format("{:016x}", random.next())),
                     .term = 1,
                     .instance = InstanceId(fmt::format("{:016x}", random.next()))};
    if (auto done = ledger.put({{fact::kClusterId, created.cluster},
                                {fact::kTerm, created.term},
                                {fact::kInstanceId, created.instance}});
        !done) {
      return std::move(done).error().within("write the ledger's identity");
    }
    return created;
  }
  if (!cluster || !term || !instance) {
    return Error{Code::Corrupt,
                 "ledger.db is damaged: the identity that agents use to recognize this "
                 "coordinator is incomplete; restore it from a copy"};
  }
  return Identity{.cluster = *cluster, .term = *term, .instance = *instance};
}

}  // namespace skep::coordinator
