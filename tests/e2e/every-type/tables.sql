-- Fills the current database with every data type, character set and kind of table. The scenario
-- restore-every-type uses it. The database `outside` must have the table `parent`.

SET NAMES utf8mb4, group_concat_max_len = 1048576,
  sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES';

-- Data types. The server is asked which of the words that it knows are types, and each of those
-- gets each sample value that it accepts. It lists the spatial types nowhere.

CREATE TEMPORARY TABLE samples (id INT AUTO_INCREMENT PRIMARY KEY, expression TEXT);
INSERT samples (expression) VALUES
  ('NULL'), ('0'), ('1'), ('2'), ('-1'), ('70'), ('1901'), ('2155'), ('16777217'), ('1e0 / 3'), ('-0e0'),
  ('9223372036854775807'), ('-9223372036854775808'), ('18446744073709551615'),
  ('9223372036854775809'), ('1.0000001e0'), ('0.1e0 + 0.2e0'), ('3.402823466e38'), ('1.4e-45'),
  ('1.7976931348623157e308'), ('-4.9e-324'), ('CONCAT(REPEAT(9, 35), ".", REPEAT(9, 30))'),
  ('""'), ('" "'), ('"a "'), ('"NULL"'), ('"a,2"'), ('"🐝é"'), ('x''27225C000A0D091A3B'''), ('x''FFC0'''),
  ('"0000-00-00"'), ('"2024-00-00"'), ('"2023-02-31"'), ('"9999-12-31 23:59:59.999999"'),
  ('"1970-01-01 00:00:01"'), ('"2106-02-07 06:28:15.999999"'), ('"-838:59:59.999999"'),
  ('"-00:00:00.000001"'), ('"255.0.0.1"'), ('"::ffff:1.2.3.4"'), ('"1234:6789:bcde::"'),
  ('"6ccd780c-baba-1026-9564-5b8c656024db"'), ('"017f22e2-79b0-7cc3-98c4-dc0c0c07398f"'),
  ('''{"a": [1.0, "\\\\u0000"],  "a": null}'''), ('VEC_FromText("[0.1, -1e-40, 3e38]")'),
  ('ST_GeomFromText("POINT(0.1 1e-300)", 4326)'), ('ST_GeomFromText("LINESTRING(0 0, 1 1)")'),
  ('ST_GeomFromText("POLYGON((0 0, 0 1, 1 1, 0 0))")'), ('ST_GeomFromText("MULTIPOINT(0 0, 1 1)")'),
  ('ST_GeomFromText("MULTILINESTRING((0 0, 1 1))")'), ('ST_GeomFromText("GEOMETRYCOLLECTION EMPTY")'),
  ('ST_GeomFromText("MULTIPOLYGON(((0 0, 0 1, 1 1, 0 0)))")');

CREATE TEMPORARY TABLE definitions (definition VARCHAR(900));
INSERT definitions VALUES
  ('BIGINT UNSIGNED'), ('INT(12) ZEROFILL'), ('DECIMAL(65,30)'), ('FLOAT(12,4)'), ('DOUBLE(30,10)'),
  ('BIT(64)'), ('TIME(6)'), ('DATETIME(6)'), ('TIMESTAMP(6)'), ('YEAR(2)'), ('TEXT COMPRESSED'),
  ('VARBINARY(200) COMPRESSED'), ('ENUM("2", "1", "", "NULL")'), ('ENUM("a", "🐝é") CHARSET utf16'),
  ('ENUM(x''FFC0'', x''00'') CHARSET binary'), ('SET("a", "🐝é")'), ('VARCHAR(9) DEFAULT "🐝\\\\"'),
  ('VARBINARY(9) DEFAULT x''FF00'''), ('FLOAT DEFAULT 1.0000001'), ('GEOMETRY'), ('POINT'),
  ('LINESTRING'), ('POLYGON'), ('MULTIPOINT'), ('MULTILINESTRING'), ('MULTIPOLYGON'),
  ('GEOMETRYCOLLECTION');
INSERT definitions SELECT CONCAT('SET(', GROUP_CONCAT('"', seq, '"'), ')') FROM seq_2_to_65;

DELIMITER //
BEGIN NOT ATOMIC
  DECLARE CONTINUE HANDLER FOR SQLEXCEPTION DO 0;
  FOR word IN (SELECT word FROM information_schema.keywords
               UNION SELECT `function` FROM information_schema.sql_functions
               UNION SELECT plugin_name FROM information_schema.plugins) DO
    FOR size IN (SELECT '' size UNION SELECT '(3)' UNION SELECT '("a", "2")') DO
      EXECUTE IMMEDIATE CONCAT('BEGIN NOT ATOMIC DECLARE v ', word.word, size.size, ';
        INSERT definitions VALUES (', QUOTE(CONCAT(word.word, size.size)), '); END');
    END FOR;
  END FOR;
END //
DELIMITER ;

SELECT CONCAT('CREATE TABLE types (id INT PRIMARY KEY, ',
              GROUP_CONCAT('`', LEFT(REPLACE(definition, '🐝', ''), 40), '` ', definition), ')')
  INTO @create FROM definitions WHERE definition NOT LIKE 'SERIAL%';
EXECUTE IMMEDIATE @create;
INSERT types (id) SELECT id FROM samples;

DELIMITER //
BEGIN NOT ATOMIC
  DECLARE CONTINUE HANDLER FOR SQLEXCEPTION DO 0;
  START TRANSACTION;
  FOR cell IN (SELECT column_name, id, expression FROM samples, information_schema.columns
               WHERE table_schema = DATABASE() AND table_name = 'types' AND column_name <> 'id') DO
    EXECUTE IMMEDIATE CONCAT('UPDATE types SET `', cell.column_name, '` = ', cell.expression,
                             ' WHERE id = ', cell.id);
  END FOR;
  COMMIT;
END //
DELIMITER ;

-- Without a key, a replay finds rows by comparing all of their values.
CREATE TABLE types_without_key LIKE types;
ALTER TABLE types_without_key DROP PRIMARY KEY;
INSERT types_without_key SELECT * FROM types;

-- Character sets, with codes that Unicode lacks or has only once.

SELECT CONCAT('CREATE TABLE charsets (id INT PRIMARY KEY, ',
              GROUP_CONCAT('`', character_set_name, '` MEDIUMTEXT CHARSET ', character_set_name), ')'),
       CONCAT('INSERT charsets SELECT 1, ',
              GROUP_CONCAT('GROUP_CONCAT(CHAR(seq USING ', character_set_name, ') SEPARATOR "")'),
              ' FROM (SELECT seq FROM seq_0_to_255 UNION SELECT seq FROM seq_256_to_65535_step_13) s')
  INTO @create, @insert FROM information_schema.character_sets;
EXECUTE IMMEDIATE @create;
EXECUTE IMMEDIATE @insert;

-- Large rows. Escaping doubles the first, and the second is larger than a packet in any form.

CREATE TABLE large (id INT PRIMARY KEY, a LONGBLOB, b LONGTEXT);
INSERT large VALUES (1, REPEAT(x'00', @@max_allowed_packet - 1024), NULL),
  (2, REPEAT('a', @@max_allowed_packet), REPEAT('\n', @@max_allowed_packet DIV 4)), (3, '', '');

-- Columns and keys.

CREATE TABLE counted (id INT AUTO_INCREMENT PRIMARY KEY, v INT CHECK (v > 0)) AUTO_INCREMENT 1000;
SET STATEMENT check_constraint_checks = 0 FOR INSERT counted VALUES (0, -1), (-5, 1), (NULL, 2);
CREATE TABLE computed (id INT PRIMARY KEY, v FLOAT, hidden INT INVISIBLE DEFAULT 7,
  stored_sum DOUBLE AS (v + id) STORED, virtual_text VARCHAR(40) AS (CONCAT(v)) VIRTUAL,
  changed TIMESTAMP(6) DEFAULT NOW(6) ON UPDATE NOW(6), KEY (virtual_text));
INSERT computed (id, v, hidden) VALUES (1, 1e0 / 3, 1), (2, 16777217, NULL);
CREATE TABLE only_generated (one INT AS (1) VIRTUAL);
INSERT only_generated VALUES (), ();
CREATE TABLE long_unique (id INT PRIMARY KEY, v INT, t TEXT, UNIQUE (t), UNIQUE (v, t) USING HASH);
INSERT long_unique SELECT seq, seq, REPEAT(seq, 5000) FROM seq_1_to_5;
CREATE TABLE duplicates (id INT, v INT);
INSERT duplicates VALUES (1, 1), (1, 1), (2, NULL), (2, NULL);
CREATE TABLE searched (id INT PRIMARY KEY, v INT, t TEXT, FULLTEXT (t));
INSERT searched VALUES (1, 1, 'honey bees'), (2, 2, 'straw hives');
CREATE TABLE searched_by_id (id INT PRIMARY KEY, v INT, FTS_DOC_ID BIGINT UNSIGNED NOT NULL, t TEXT,
  FULLTEXT (t));
INSERT searched_by_id VALUES (2, 2, 1, 'honey bees'), (1, 1, 2, 'straw hives');
CREATE TABLE places (id INT PRIMARY KEY, v INT, g GEOMETRY NOT NULL, SPATIAL (g));
INSERT places SELECT seq, seq, POINT(seq, 1e0 / seq) FROM seq_1_to_5;
CREATE TABLE vectors (id INT PRIMARY KEY, v INT, e VECTOR(2) NOT NULL, VECTOR (e) M=4 DISTANCE=cosine);
INSERT vectors SELECT seq, seq, VEC_FromText(CONCAT('[', seq, ', 0.1]')) FROM seq_1_to_5;

CREATE TABLE parent (id FLOAT PRIMARY KEY, v INT);
CREATE TABLE child (id INT PRIMARY KEY, v INT, parent FLOAT, sibling INT, outsider INT,
  FOREIGN KEY (parent) REFERENCES parent (id) ON DELETE CASCADE ON UPDATE CASCADE,
  FOREIGN KEY (sibling) REFERENCES child (id) ON DELETE SET NULL,
  CONSTRAINT to_outside FOREIGN KEY (outsider) REFERENCES outside.parent (id));
INSERT parent VALUES (1, 1), (2, 2), (1e0 / 3, 3);
INSERT child VALUES (2, 2, 2, NULL, 1), (1, 1, 1, 2, 1);
SET STATEMENT foreign_key_checks = 0 FOR INSERT child VALUES (3, 3, 99, 99, 99);

CREATE SEQUENCE numbers START WITH 100 NOCACHE;
CREATE SEQUENCE cycling AS TINYINT MAXVALUE 2 NOCACHE CYCLE;
CREATE SEQUENCE exhausted INCREMENT BY -1 MINVALUE 1 MAXVALUE 2 NOCACHE;
CREATE SEQUENCE unused NOCACHE;
CREATE TABLE numbered (id INT PRIMARY KEY DEFAULT NEXTVAL(numbers), v INT);
INSERT numbered (v) VALUES (1), (2);
DO NEXTVAL(exhausted), NEXTVAL(exhausted);

CREATE TABLE `odd ``name'"; -- \\é/.
#1` (id INT PRIMARY KEY, v INT, `a``b,
c	{0}` INT, `NULL` INT);
INSERT `odd ``name'"; -- \\é/.
#1` VALUES (1, 1, 1, 1);

-- Time.

CREATE TABLE periods (id INT, v INT, s DATE, e DATE, PERIOD FOR p (s, e),
  PRIMARY KEY (id, p WITHOUT OVERLAPS));
INSERT periods VALUES (1, 1, '2000-01-01', '2010-01-01'), (2, 2, '2000-01-01', '2010-01-01');
CREATE TABLE bitemporal (id INT, v INT, s DATE, e DATE, PERIOD FOR p (s, e),
  since TIMESTAMP(6) AS ROW START INVISIBLE, until TIMESTAMP(6) AS ROW END,
  PERIOD FOR SYSTEM_TIME (since, until), PRIMARY KEY (id, p WITHOUT OVERLAPS)) WITH SYSTEM VERSIONING;
INSERT bitemporal (id, v, s, e) SELECT * FROM periods;
CREATE TABLE by_transaction (id INT PRIMARY KEY, v INT, since BIGINT UNSIGNED AS ROW START,
  until BIGINT UNSIGNED AS ROW END, PERIOD FOR SYSTEM_TIME (since, until)) WITH SYSTEM VERSIONING;
INSERT by_transaction (id, v) VALUES (1, 1), (2, 2), (3, 3);
UPDATE by_transaction SET v = 30 WHERE id = 3;

-- Tables that differ only in their options. Those with history get some.

DELIMITER //
FOR kind IN (SELECT 'redundant' name, 'ROW_FORMAT=REDUNDANT' options
  UNION SELECT 'compact', 'ROW_FORMAT=COMPACT'
  UNION SELECT 'compressed', 'ROW_FORMAT=COMPRESSED KEY_BLOCK_SIZE=2'
  UNION SELECT 'page_compressed', 'PAGE_COMPRESSED=1'
  UNION SELECT 'by_hash', 'PARTITION BY HASH (id) PARTITIONS 2'
  UNION SELECT 'by_linear_key', 'PARTITION BY LINEAR KEY () PARTITIONS 2'
  UNION SELECT 'by_list', 'PARTITION BY LIST (id) (PARTITION a VALUES IN (1), PARTITION b DEFAULT)'
  UNION SELECT 'by_list_columns',
    'PARTITION BY LIST COLUMNS (id) (PARTITION a VALUES IN (1), PARTITION b DEFAULT)'
  UNION SELECT 'by_range_columns', 'PARTITION BY RANGE COLUMNS (id)
    (PARTITION a VALUES LESS THAN (3), PARTITION b VALUES LESS THAN (MAXVALUE))'
  UNION SELECT 'by_range', 'PARTITION BY RANGE (id) SUBPARTITION BY KEY (id) SUBPARTITIONS 2
    (PARTITION a VALUES LESS THAN (4), PARTITION b VALUES LESS THAN MAXVALUE)'
  UNION SELECT 'versioned', 'WITH SYSTEM VERSIONING'
  UNION SELECT 'versioned_by_hash', 'WITH SYSTEM VERSIONING PARTITION BY HASH (id) PARTITIONS 2'
  UNION SELECT 'by_history', 'WITH SYSTEM VERSIONING PARTITION BY SYSTEM_TIME'
  UNION SELECT 'by_interval', 'WITH SYSTEM VERSIONING PARTITION BY SYSTEM_TIME INTERVAL 1 HOUR AUTO'
  UNION SELECT 'by_limit', 'WITH SYSTEM VERSIONING PARTITION BY SYSTEM_TIME LIMIT 2 AUTO'
) DO
  EXECUTE IMMEDIATE CONCAT('CREATE TABLE ', kind.name, ' (id INT PRIMARY KEY, v INT, f FLOAT) ',
                           kind.options);
  EXECUTE IMMEDIATE CONCAT('INSERT ', kind.name, ' SELECT seq, seq, 1e0 / seq FROM seq_1_to_5');
  EXECUTE IMMEDIATE CONCAT('UPDATE ', kind.name, ' SET v = v * 10 WHERE id > 3');
END FOR //
DELIMITER ;

CREATE TABLE partly_versioned (id INT PRIMARY KEY, v INT, f FLOAT WITHOUT SYSTEM VERSIONING,
  t TEXT, UNIQUE (t)) WITH SYSTEM VERSIONING;
INSERT partly_versioned VALUES (1, 1, 0.1, 'a'), (2, 2, 0.2, 'b'), (3, 3, 0.3, 'c');

-- What a copy under another name leaves out.

CREATE VIEW a_view AS SELECT * FROM parent;
CREATE TRIGGER a_trigger BEFORE INSERT ON counted FOR EACH ROW SET NEW.v = NEW.v + 1;
CREATE PROCEDURE a_procedure() DO 1;
CREATE FUNCTION a_function() RETURNS INT DETERMINISTIC RETURN 1;
CREATE EVENT an_event ON SCHEDULE EVERY 1 YEAR DISABLE DO DO 1;
