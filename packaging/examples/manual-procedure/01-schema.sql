-- Runs once for the cluster, in the database app.
CREATE TABLE note (id BIGINT AUTO_INCREMENT PRIMARY KEY, body TEXT NOT NULL);
