/*
 * front_rules.h - the approval of a committed rules file.
 *
 * The library never reads that file. The program parses it, shows it to an operator, and passes on what
 * was shown. The approved rules then stand in for each text of the workspace's rule that this machine lacks.
 */
#ifndef ST_FRONT_RULES_H
#define ST_FRONT_RULES_H

#include "base/util/arena.h"
#include "strata.h"

/* At the top of a worktree. */
#define ST_RULES_FILE ".strata.yaml"
/* An operator has to read all of it. Bytes. */
#define ST_RULES_FILE_SIZE_MAX 16384

/* Refuses the values that strata_landing_rule_set() would refuse, and changes nothing. */
int st_rules_check(strata *s, const strata_landing_change *rules);

/* Whether an operator has said `--land none`, and `--no-confine`. */
struct st_rule_exemptions {
    bool of_target, of_sandbox;
};

/* `task` NULL: for the workspace. */
int st_rules_exempt(strata *s, const char *task, struct st_rule_exemptions *out);

/* Lends the text of the approved file. NULL: there is none. */
int st_rules_approved_text(strata *s, const char **text);
/* Whether the approved file sets the member of strata_landing_change with this name. */
bool st_rules_file_sets(const strata *s, const char *name);
/* Replaces the approval. `rules` has the texts that `text` sets, and NULL for the others. `text` NULL: the
 * file is gone. The caller has made sure that an operator asks. */
[[nodiscard]] int st_rules_approve(strata *s, const char *text, const strata_landing_change *rules);
/* Removes this machine's own texts of the workspace's rule, which would hide later changes of the file. */
[[nodiscard]] int st_rules_drop_local(strata *s);

/* What one scope of the rules had, and this machine lacks in this clone. It is only an offer, which an operator may pass
 * to strata_landing_rule_set(). */
#define ST_EARLIER_PARTS_MAX 32
struct st_earlier_rule {
    strata_landing_change change;
    struct {
        const char *name, *text;
    } parts[ST_EARLIER_PARTS_MAX]; /* of the change */
    size_t count;
    const char *lacking[ST_EARLIER_PARTS_MAX]; /* the names of the parts whose text was not found */
    size_t lacking_count;
    bool is_from_log; /* in part, so no operator has given it on this machine */
};

/* The texts live in `texts`. "": the workspace. */
int st_earlier_rule_find(strata *s, const char *channel, const char *task, struct st_arena *texts,
                         struct st_earlier_rule *out);
/* Stores the texts of the workspace's rule in the log, as an offer for other machines. They must have no secret. */
[[nodiscard]] int st_rules_publish(strata *s, const strata_landing_change *rule);

/* An approval that ends with this process. It begins zeroed. */
struct st_run_approval {
    char path[STRATA_PATH_SIZE + 1];
    bool is_owner;
    int fd;
};

/* From now on, this process and those that it starts use these rules in place of the approved ones. */
int st_run_approval_begin(strata *s, const strata_landing_change *rules,
                          struct st_run_approval *out);
/* For a job. Some clients hide the environment from their tools, so this lets those find the run's approval,
 * if there is one, by the agent's name. */
void st_run_approval_share(strata *s, struct st_run_approval *out);
void st_run_approval_end(struct st_run_approval *approval);

/* A guard's pattern can be negated only in this folder, which mixes what CI runs with texts for people. */
#define ST_GUARD_EXEMPTION "!.github/"

#endif
