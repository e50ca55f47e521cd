/*
 * landing_rule_parts.h - how the parts of a rule are stored; for the files that read and change them.
 *
 * An attribute of ST_LANDING_ENTITY is the name of a part, a space and a scope: "check channel docs".
 * Except for the method and the numbers, its value is only "yes" or "no". An agent may be able to
 * write to the state directory, so the texts are files in the user's own directory, one for each
 * attribute.
 */
#ifndef ST_LANDING_RULE_PARTS_H
#define ST_LANDING_RULE_PARTS_H

#include "api/landing/landing_state.h"

#define ST_CHANNEL_SCOPE          "channel "
#define ST_LANDING_ATTRIBUTE_SIZE (ST_SCOPE_SIZE + 16)
/* With a task's entity behind it, the attribute that links it to the partial task whose rule it follows. */
#define ST_LANDING_REST "rest "

extern const char *const st_landing_part_names[ST_LAND_PARTS];

void st_landing_attribute(enum st_landing_part part, const char *scope,
                          char out[ST_LANDING_ATTRIBUTE_SIZE]);
/* Static. NULL: there is no such method. */
const char *st_landing_method_named(const char *name);
/* Within a read: fills the parts that this scope sets, unless a nearer one has. */
enum st_code st_landing_scope_read(strata *s, const char *scope, struct st_landing_rule *rule);
/* Whether the log says that the rule has this part. */
bool st_landing_is_on(const struct st_landing_rule *rule, enum st_landing_part part);
/* Sets `lands` and `checks`, once all scopes are read. */
void st_landing_conclude(struct st_landing_rule *rule);
/* Within a read: the parts that this scope sets itself. An exemption reads "none". */
enum st_code st_landing_scope_lend(strata *s, const char *scope, strata_landing_settings *out);

/* Whether the text of this part is a file of this machine. */
bool st_landing_is_local(enum st_landing_part part);
/* That file. False: the user has no directory. */
bool st_landing_local_path(const strata *s, enum st_landing_part part, const char *scope,
                           struct st_pathname *out);

/* The directory of those files. */
bool st_landing_local_dir(const strata *s, struct st_pathname *out);
/* Whether work could reach the target branch more easily without this part. */
bool st_landing_protects(enum st_landing_part part);

/* The library decides by the log alone whether a task lands, and whether by a pull request. So no machine
 * can have or lift these parts by itself. */
static inline bool st_landing_is_route(enum st_landing_part part)
{
    return part == ST_LAND_TARGET || part == ST_LAND_VIA;
}

/* --- landing_rule_change.c -------------------------------------------------------------------- */

#define ST_LANDING_NUMBER_SIZE 24

/* A change by its parts, which point into it or into `numbers`. NULL keeps a part, and "" removes it. */
struct st_landing_texts {
    const char *parts[ST_LAND_PARTS];
    char numbers[ST_LAND_PARTS][ST_LANDING_NUMBER_SIZE];
};

void st_landing_texts_of(const strata_landing_change *change, struct st_landing_texts *out);
int st_landing_fail_without_dir(strata *s);

/* --- landing_rule_approval.c ------------------------------------------------------------------ */

/* The approved rules file. It begins zeroed, and stays so if there is none. */
struct st_landing_approval {
    char *bytes;
    struct st_str text, parts[ST_LAND_PARTS]; /* in `bytes` */
    bool is_unusable;                         /* unreadable, damaged or outdated */
};

void st_landing_approval_read(const strata *s, struct st_landing_approval *out);
void st_landing_approval_release(struct st_landing_approval *approval);

/* --- landing_rule_earlier.c ------------------------------------------------------------------- */

/* After a change of the workspace's rule. Unless it `publishes` the texts, it withdraws the offers that differ. */
[[nodiscard]] int st_landing_offers_update(strata *s, const struct st_landing_texts *given,
                                           bool publishes);

/* --- landing_rule_texts.c --------------------------------------------------------------------- */

/* Call it before the text of a part is written. "": it is removed. */
[[nodiscard]] int st_landing_text_note(strata *s, const char *path, const char *text);
/* Whether a person has since replaced this text, which is now in the file again. */
bool st_landing_text_is_outdated(const strata *s, const char *path, const char *text);

#endif
