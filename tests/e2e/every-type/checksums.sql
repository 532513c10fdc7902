-- Prints a line for each table and sequence of the current database: its name, the number of rows
-- with history, and their checksum. History that cannot be inserted gets a line of its own. The
-- transaction IDs of a versioned table do not count, because they differ even between members.

SET NAMES utf8mb4, sql_mode = '', group_concat_max_len = 1048576, wsrep_sync_wait = 1;

DELIMITER //
FOR t IN (
  WITH c AS (
    SELECT table_name, ordinal_position, data_type, IFNULL(generation_expression, '') expression,
      CONCAT('`', REPLACE(column_name, '`', '``'), '`') name
    FROM information_schema.columns WHERE table_schema = DATABASE()
  ), k AS (
    SELECT table_name, table_type FROM information_schema.tables
    WHERE table_schema = DATABASE() AND table_type <> 'VIEW'
  )
  SELECT table_name, table_type = 'SYSTEM VERSIONED' is_versioned,
    MAX(expression = 'ROW END' AND data_type = 'bigint') is_by_transaction,
    IFNULL(MAX(IF(expression = 'ROW START', name, NULL)), 'row_start') since,
    IFNULL(MAX(IF(expression = 'ROW END', name, NULL)), 'row_end') until,
    GROUP_CONCAT(CASE
      WHEN expression LIKE 'ROW %' THEN NULL
      WHEN data_type IN ('float', 'double') THEN CONCAT('QUOTE(1e0 * ', name, ')')
      WHEN data_type IN ('enum', 'set') THEN CONCAT('QUOTE(MD5(', name, ')), ', name, ' | 0')
      WHEN data_type = 'year' THEN CONCAT('QUOTE(YEAR(', name, '))')
      ELSE CONCAT('QUOTE(MD5(', name, '))') END ORDER BY ordinal_position) value_list
  FROM c JOIN k USING (table_name) GROUP BY table_name, table_type ORDER BY table_name
) DO
  SET @part = '""', @period = '', @history = IF(t.is_versioned, ' FOR SYSTEM_TIME ALL', '');
  IF t.is_by_transaction THEN
    SET @part = CONCAT('IF(', t.until, ' = ~0, "", " (history)")');
  ELSEIF t.is_versioned THEN
    SET @part = CONCAT('IF(', t.since, ' < ', t.until, ', "", " (never current)")'),
      @period = CONCAT(', ', t.since, ', ', t.until);
  END IF;
  EXECUTE IMMEDIATE CONCAT(
    'SELECT CONCAT(?, ', @part, ') name, COUNT(*), SUM(CRC32(CONCAT_WS(",", ', t.value_list, @period, ')))',
    ' FROM `', REPLACE(t.table_name, '`', '``'), '`', @history, ' GROUP BY 1') USING t.table_name;
END FOR //
