#!/bin/bash
# Answers one HTTP request on standard input: stores a visit on the writer, and counts on a reader.

sql() { # HOST STATEMENTS
  mariadb --defaults-file=<(printf '[client]\npassword="%s"\n' "$(< /run/secrets/password)") \
    --host="$1" --user=app --ssl-ca=/run/secrets/ca.pem --ssl-verify-server-cert \
    --connect-timeout=3 --batch --skip-column-names app --execute="$2"
}

while read -r -t 5 header && [ "$header" != $'\r' ]; do :; done

if writer=$(sql writer.mariadb.service.consul "
     CREATE TABLE IF NOT EXISTS visits (id SERIAL PRIMARY KEY, at DATETIME NOT NULL);
     INSERT INTO visits (at) VALUES (NOW());
     SELECT @@wsrep_node_name") &&
   count=$(sql reader.mariadb.service.consul "
     SET SESSION wsrep_sync_wait = 1;
     SELECT COUNT(*) FROM visits"); then
  printf 'HTTP/1.0 200 OK\r\n\r\nVisit %s was written on %s\n' "$count" "$writer"
else
  printf 'HTTP/1.0 503 Service Unavailable\r\n\r\nThe database is unavailable\n'
fi
