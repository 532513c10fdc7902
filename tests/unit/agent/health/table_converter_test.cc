#include "agent/catalog/table_converter.h"

#include <gmock/gmock.h>

namespace skep::agent::catalog {
namespace table_converter_test {

using testing::HasSubstr;

class TableConverterTest : public testing::Test {
 protected:
  TableConverterTest() { converter.set_active(true); }

  /// Answers the next statement, and returns it.
  std::string answer(const EffectResult& result) {
    const RunSql sql = converter.next(now);
    converter.on_result(result, now += 100ms);
    return sql.statements.back();
  }

  TableConverter converter;
  Tick now{1h};
};

TEST_F(TableConverterTest, ListsTablesOnlyAfterOneWasCreatedOrAWriteWaits) {
  EXPECT_THAT(answer(Rows{}), HasSubstr("ENGINE IN"));
  EXPECT_THAT(answer(Rows{{{"0", "0"}}}), HasSubstr("@created"));
  EXPECT_THAT(answer(Rows{{{"1", "0"}}}), HasSubstr("@created"));
  EXPECT_THAT(answer(Rows{}), HasSubstr("ENGINE IN"));
  EXPECT_THAT(answer(Rows{{{"1", "1"}}}), HasSubstr("@created"));
  EXPECT_THAT(answer(Rows{}), HasSubstr("ENGINE IN"));
}

TEST_F(TableConverterTest, ConvertsOnlyEmptyTablesAndGoesOnAfterAFailure) {
  answer(Rows{{{"d", "a"}, {"d", "b"}}});
  EXPECT_THAT(answer(Error{Code::Invalid, "1075"}),
              HasSubstr("IF NOT EXISTS (SELECT 1 FROM `d`.`a` USE INDEX ())"));
  EXPECT_THAT(answer(Rows{}), HasSubstr("ALTER TABLE `d`.`b` ENGINE = InnoDB"));
}

}  // namespace table_converter_test
}  // namespace skep::agent::catalog
