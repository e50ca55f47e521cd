/* plans.h - layer 2: rules, reviews, comments, commits, and passing tasks on. Include it through
 * strata.h. */
#ifndef STRATA_PLANS_H
#define STRATA_PLANS_H

/* --- rules ------------------------------------------------------------------------------------ */

/* Changes the rules of a channel (NULL: of the workspace). */
int strata_rules_set(strata *s, const char *channel, const strata_rules *change);
/* The same by name, for the fields with STRATA_FIELD_RULE. */
int strata_rules_write(strata *s, const char *channel, const strata_field_value *values,
                       size_t count);
/* Visits the workspace (channel "") and each channel, if it has a rule. */
int strata_rules_each(strata *s,
                      int (*visit)(void *arg, const char *channel, const strata_rules *r),
                      void *arg);

/* --- all about one task ----------------------------------------------------------------------- */

typedef struct strata_comment {
    const char *author, *text;
    uint64_t time_ms;
} strata_comment;

/* The commit of a finished task. */
typedef struct strata_commit {
    const char *task, *id, *branch;
    bool fetched; /* this repository has it, so a merge is enough */
} strata_commit;

/* Each of these lists ends here: a longer one helps no reader, and a commit costs a call of git. */
#define STRATA_DETAILS_LISTED_MAX 100

/* Strings and lists are lent; "" when there is nothing. */
typedef struct strata_task_details {
    size_t size; /* set by the caller */
    strata_task task;
    strata_rules rules;         /* those that apply; at_once is the nearest limit */
    uint64_t parts, open_parts; /* open: neither done nor cancelled */
    uint64_t place;             /* orders the tasks of one priority, the lowest first */
    const char *commit, *branch;
    const char *submitted_by, *accepted_by; /* of a review */
    uint64_t submitted_ms;
    const strata_comment *comments; /* all, the oldest first */
    size_t comment_count;
    /* The last agent that left the task unfinished: why, its work tree, and its reserved paths, one
     * on each line. */
    const char *left_by, *left_why, *left_tree, *left_paths;
    /* With STRATA_DETAILS_CODE. */
    const char *uncommitted;      /* in left_tree, as lines of `git status --short` */
    const strata_commit *missing; /* of its predecessors, which the handle's work tree lacks */
    size_t missing_count;
    /* With STRATA_DETAILS_EFFECTS: the tasks that waited for it and are ready now, and the groups
     * around it that have no open part left. */
    const strata_task *effects;
    size_t effect_count;
    const char *reviewer;      /* the agent that has claimed its review */
    const char *checkpoint_by; /* the author of the checkpoint */
    uint64_t checkpoint_ms;
    bool result_is_newer; /* than the checkpoint */
    /* With STRATA_DETAILS_CODE: shell commands for the handle's work tree. */
    const char *diff_command;   /* shows the work that is in review */
    const char *bring_command;  /* brings along `uncommitted`, if that is in another work tree */
    const char *update_command; /* brings the work tree up to the target of a landing rule */
} strata_task_details;

enum { STRATA_DETAILS_CODE = 1 /* may run git */, STRATA_DETAILS_EFFECTS = 2 };

int strata_task_describe(strata *s, const char *id, unsigned flags, strata_task_details *out);
/* Visits the unfinished tasks that wait for this one, also through others, the nearest first.
 * Reads the titles of only the first `titled`; the others have NULL. */
int strata_task_dependents(strata *s, const char *id, size_t titled,
                           int (*visit)(void *arg, const char *id, const char *title), void *arg);
/* Among the tasks that wait for nothing, finds the one that most others wait for. *count 0: none. */
int strata_task_bottleneck(strata *s, strata_task *out, uint64_t *count);
/* The same, but visits only about `tasks_max` tasks. If that was not enough, *exact is false: the task
 * blocks at least *count others, and another one may block more. */
int strata_task_bottleneck_within(strata *s, size_t tasks_max, strata_task *out, uint64_t *count,
                                  bool *exact);

/* --- changing the plan ------------------------------------------------------------------------ */

/* If another agent holds the task, that agent also gets the comment as a message. */
int strata_task_comment(strata *s, const char *id, const char *text);
/* Accepts the work of a task in review, or opens the task again. `text` becomes a comment; a
 * rejection needs one. person NULL: the handle's agent decides.
 * STRATA_DENIED: an agent accepts its own work. STRATA_CONFLICT: the task is not in review. */
int strata_task_review(strata *s, const char *id, bool accept, const char *person,
                       const char *text);
/* Puts a task right before or behind another in the order of `next`, with that one's priority. */
int strata_task_move(strata *s, const char *id, const char *other, bool behind);

/* --- passing tasks on ------------------------------------------------------------------------- */

enum {
    STRATA_CLAIM_TAKE_OVER = 1, /* even if another agent holds the task */
    STRATA_CLAIM_AHEAD = 2,     /* even if it waits; it cannot be done while it does */
};
/* strata_task_claim() with flags. */
int strata_task_claim_as(strata *s, const char *id, unsigned flags, uint64_t term_ms, uint64_t run,
                         strata_task_taken *out);
/* Whether the holder should go on. STRATA_CONFLICT: the task has ended, has timed out, or is no
 * longer held with this token (0: it needs no claim). The message says which. */
int strata_task_check(strata *s, const char *id, uint64_t token);
/* Ends the claim of any agent. STRATA_CONFLICT: the task is not claimed. */
int strata_task_free(strata *s, const char *id);
/* Assigns the task to `to`, gives up the claim, and sends a message. `note` may be NULL. */
int strata_task_handoff(strata *s, const char *id, const char *to, const char *note);

typedef struct strata_freed {
    uint64_t tasks, reservations, locks;
} strata_freed;
/* Ends all claims, reservations and locks of an agent. The next holders of its tasks read `why`
 * ("its session ended"; may be NULL). */
int strata_agent_free(strata *s, const char *agent, const char *why, strata_freed *out);

/* --- claims on reviews ------------------------------------------------------------------------ */

/*
 * An agent claims a review so that no other agent spends time on it. The claim is no condition for
 * strata_task_review(): the first decision counts, and ends the claim. The claim also ends with its
 * term, its run, or the agent's client.
 *
 * term_ms 0: the term of the task's claims. run: 0, or from strata_run_begin().
 * If another copy decides, a review has no claim: the calls succeed with the token 0.
 */

/* Visits the reviews that the query's agent can take: the work of others that no other agent has
 * claimed, and that no pause holds back. Uses the query's channels, agent and limit. */
int strata_review_each(strata *s, const strata_task_query *query,
                       int (*visit)(void *arg, const strata_task *t), void *arg);
/* Claims the oldest unclaimed review of the query. With STRATA_QUERY_ONE, a review that the agent
 * holds comes first. STRATA_TIMEOUT: there is none. */
int strata_review_next(strata *s, const strata_task_query *query, uint64_t term_ms, uint64_t run,
                       strata_task_taken *out);
/* Claims this review, or renews the agent's claim on it. flags: 0 or STRATA_CLAIM_TAKE_OVER.
 * STRATA_TIMEOUT: another agent has it. STRATA_DENIED: it is the agent's own work.
 * STRATA_CONFLICT: the task is not in review. */
int strata_review_claim(strata *s, const char *id, unsigned flags, uint64_t term_ms, uint64_t run,
                        strata_task_taken *out);
/* `id` as in strata_task_taken. STRATA_CONFLICT: the review is decided, or the claim is lost. */
int strata_review_renew(strata *s, const char *id, uint64_t token, uint64_t term_ms);
/* Gives a review back; id NULL: all that the agent holds. STRATA_CONFLICT: it does not hold `id`. */
int strata_review_release(strata *s, const char *id);

/* Finds a review that the handle's agent should put before its own task: it is unclaimed, other
 * tasks wait for it, and no task is free. An agent hears of it once: a later call leaves it out.
 * STRATA_NOT_FOUND: there is none, or the agent holds no task. */
int strata_review_blocking(strata *s, char id[STRATA_TASK_SIZE]);

/* --- waiting ---------------------------------------------------------------------------------- */

enum {
    STRATA_NEWS_MESSAGE, /* the oldest one in the inbox; also a question or an answer */
    STRATA_NEWS_HAND_IN, /* the agent worked ahead on this task, which no longer waits */
    STRATA_NEWS_TASK,    /* it was ready, and is now claimed for the agent */
    STRATA_NEWS_REVIEW, /* another agent's work, now claimed for review; only with STRATA_QUERY_REVIEWS */
};
/* Waits for the first thing that concerns the handle's agent. out->id names the task or message.
 * The other arguments and the errors are those of strata_task_next(). If the last open task ends
 * meanwhile, it returns STRATA_TIMEOUT at once. */
int strata_wait(strata *s, const strata_task_query *query, uint64_t wait_ms, uint64_t term_ms,
                uint64_t run, int *news, strata_task_taken *out);
/* Whether the query's channels have an unfinished task. If that cannot be read, the answer is true. */
bool strata_task_any_open(strata *s, const strata_task_query *query);

#endif
