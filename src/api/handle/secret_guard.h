/*
 * secret_guard.h - keeps secrets out of the records and the ledger, with the screen that files have.
 *
 * Each record passes st_screen_record() on its way to the log, and each entry passes st_screen_entry() on its way
 * to the ledger. The handle's setting (api/internal/record_screen.h) decides whether a secret is refused or masked.
 * A name is never masked, because two keys would become one.
 *
 * A secret that the state has already is *known*, and passes: a refusal would protect nothing, and Strata itself
 * must be able to copy or remove such a text. Only the operations on files skip this screen (ST_APPEND_SCREENED).
 * They have passed api/files/recording/new_secrets.h, which puts the file on hold.
 */
#ifndef ST_SECRET_GUARD_H
#define ST_SECRET_GUARD_H

#include "api/handle/handle.h"
#include "engine/privacy/secret_formats.h"
#include "engine/strong/rules/rules.h"

enum st_text_role {
    ST_TEXT_NAME,
    ST_TEXT_VALUE,
    ST_TEXT_COLLECTED, /* it is masked for every caller */
};

/* One text of an operation or a command. All is borrowed. */
struct st_screened_text {
    struct st_str *text;
    struct st_str field; /* as an error names it */
    enum st_text_role role;
    const struct st_op *fact; /* the user's fact whose value it is; else NULL */
};

#define ST_SCREENED_TEXTS_MAX 8

/* Both return how many texts they have listed. */
size_t st_op_texts(struct st_op *op, struct st_screened_text out[ST_SCREENED_TEXTS_MAX]);
size_t st_command_texts(struct st_command *c, struct st_screened_text out[ST_SCREENED_TEXTS_MAX]);
/* What the screen reads. It ends with the text, and may be lent by `scratch`. */
struct st_str st_screened_bytes(const struct st_screened_text *t, struct st_buf *scratch);
/* As st_secret_next(), for the rest of those bytes. */
bool st_screened_secret_next(const struct st_screened_text *t, struct st_str *rest,
                             struct st_found_secret *out);

/* The setting of a new handle. */
enum st_screening st_screening_default(void);
bool st_lib_has_had_remote(const strata *s);

/* These fail with STRATA_DENIED, or replace texts by masked copies, which live as long as the handle.
 * No read may be open. They leave the arena and s->read alone. */
int st_screen_record(strata *s, struct st_record *r);
int st_screen_entry(strata *s, struct st_command *commands, size_t count);
/* For the engine's own entries, such as a seal. This one only refuses. */
int st_screen_reason(strata *s, const char *person, const char *reason);

#endif
