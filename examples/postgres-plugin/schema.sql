-- The table of PostgresPlugin. Its user needs SELECT, INSERT, UPDATE and DELETE. Use one table for each Kafka cluster.
CREATE TABLE topology_descriptions (
    group_id       text PRIMARY KEY,
    description_id text NOT NULL,
    description    jsonb NOT NULL,
    expires_at     timestamptz NOT NULL
);
