/* command_internal.h - the tables that the check and the codec of commands share. */
#ifndef ST_COMMAND_INTERNAL_H
#define ST_COMMAND_INTERNAL_H

#include "core/ledger/command.h"

/* In the order of the encoding. */
enum st_command_field {
    F_TIME,
    F_KEY,
    F_TOKEN,
    F_PARAMETERS,
    F_CLASS,
    F_VALID,
    F_APPROVAL,
    F_OUTCOME,
    F_LEASE,
    F_TAKEOVER,
    F_SHARED,
    F_QUIESCENT,
    F_CHECK,
    F_PERSON,
    F_EVIDENCE,
    F_LIMIT,
    F_SUCCESSOR,
    F_GENERATION,
    F_POSITION,
    F_FORCED,
    F_ALTERNATIVE,
    F_RUN,
    F_DEADLINE,
    F_RESULT,
    F_COUNT,
};

#define BIT(f) (1U << (f))

#define ST_COMMAND_KINDS (ST_CMD_CLAIM_COPIED + 1)

/* The fields that each kind must have and may have. The time is always allowed. If `name` is NULL,
 * there is no such kind. */
struct st_command_kind_fields {
    const char *name;
    uint32_t must, may;
};
extern const struct st_command_kind_fields st_command_kinds[ST_COMMAND_KINDS];

/* The JSON key of each field, with the comma before it. */
extern const char *const st_command_keys[F_COUNT];
#define ST_COMMAND_CLASSES  4
#define ST_COMMAND_LEASES   4
#define ST_COMMAND_OUTCOMES 3
extern const char *const st_command_classes[ST_COMMAND_CLASSES];
extern const char *const st_command_leases[ST_COMMAND_LEASES];
extern const char *const st_command_outcomes[ST_COMMAND_OUTCOMES];

/* A pointer to field f, or NULL if the field has another type. */
uint64_t *st_command_number(struct st_command *c, enum st_command_field f);
bool *st_command_flag(struct st_command *c, enum st_command_field f);
struct st_str *st_command_string(struct st_command *c, enum st_command_field f);
/* Whether the field is other than its empty value; class, lease and outcome have none. */
bool st_command_is_set(const struct st_command *c, enum st_command_field f);
/* Whether the field is written even when it is zero. */
bool st_command_is_always(enum st_command_field f);

#endif
