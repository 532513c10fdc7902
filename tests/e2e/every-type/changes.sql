-- Changes the rows of every table of tables.sql, and the definitions of some.

SET NAMES utf8mb4, sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES';

DELIMITER //
FOR t IN (SELECT CONCAT('`', REPLACE(table_name, '`', '``'), '`') name FROM information_schema.columns
          WHERE table_schema = DATABASE() AND column_name = 'v' AND table_name <> 'a_view'
          AND table_name <> 'searched_by_id') DO
  EXECUTE IMMEDIATE CONCAT('UPDATE ', t.name, ' SET v = v + 100 WHERE id = 1');
  EXECUTE IMMEDIATE CONCAT('DELETE FROM ', t.name, ' WHERE id = 2 LIMIT 1');
END FOR //
DELIMITER ;

UPDATE types SET id = id + 100;
UPDATE types_without_key SET id = id + 100;
DELETE FROM types_without_key WHERE id = 101;
UPDATE charsets SET id = 2;
UPDATE large SET a = REPEAT('''', @@max_allowed_packet - 1024) WHERE id = 1;
INSERT counted VALUES (NULL, 5);
INSERT numbered (v) VALUES (3);
DO NEXTVAL(cycling), NEXTVAL(cycling), NEXTVAL(cycling);
INSERT searched VALUES (3, 3, 'honey combs');
INSERT vectors VALUES (6, 6, VEC_FromText('[0.5, 6]'));
UPDATE parent SET id = 10 WHERE id = 1;
UPDATE periods FOR PORTION OF p FROM '2003-01-01' TO '2004-01-01' SET v = 0;
DELETE FROM bitemporal FOR PORTION OF p FROM '2003-01-01' TO '2004-01-01';
UPDATE partly_versioned SET f = 0.5;

-- History from a clock that stands still, and from one that is set back.
SET timestamp = UNIX_TIMESTAMP() + 100;
INSERT versioned VALUES (10, 1, 1), (11, 1, 1), (12, 1, 1), (13, 1, 1);
UPDATE versioned SET v = 2 WHERE id = 10;
DELETE FROM versioned WHERE id = 11;
SET timestamp = @@timestamp - 50;
UPDATE versioned SET v = 2 WHERE id = 12;
DELETE FROM versioned WHERE id = 13;
SET timestamp = DEFAULT;

ALTER TABLE compact ADD added VARCHAR(9) DEFAULT 'instant' FIRST, DROP f;
-- Rows that exist already would get a different row_start on each member.
DELETE FROM redundant;
ALTER TABLE redundant ADD SYSTEM VERSIONING;
INSERT redundant SELECT * FROM compressed;
UPDATE redundant SET v = 0 WHERE id = 1;
ALTER TABLE by_range TRUNCATE PARTITION b;
ALTER TABLE by_hash ADD PARTITION PARTITIONS 1;
ALTER TABLE by_list CONVERT PARTITION a TO TABLE former_partition;
CREATE TABLE selected (PRIMARY KEY (id)) SELECT id, v FROM compressed;
