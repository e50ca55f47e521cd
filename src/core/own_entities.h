/* own_entities.h - the entities in which Strata keeps its own facts. docs/format.md lists them. */
#ifndef ST_CORE_OWN_ENTITIES_H
#define ST_CORE_OWN_ENTITIES_H

/* Its attributes are agents. Each value is the time until which a person waits for that agent. */
#define ST_AWAITED_ENTITY "strata:awaited"
/* Its attributes are the tokens of the failed runs that a person has accepted. */
#define ST_ACCEPTED_FAILURES_ENTITY "strata:accepted-failures"
/* Its attributes are the ids of the cases that `coordinator ack` has ended. */
#define ST_STOPS_SEEN_ENTITY "strata:other-copy-decides"

#endif
