/* privacy_questions.h - what Strata asks before files go on leaving this machine, or begin to. */
#ifndef ST_PRIVACY_QUESTIONS_H
#define ST_PRIVACY_QUESTIONS_H

#include "strata.h"

/* One of the files or folders that a question is about. All is borrowed. */
struct st_privacy_question {
    const char *subject; /* the same for all of one question */
    const char *operand; /* by which `track` and `untrack` know the question */
    const char *path;    /* below the top */
    uint64_t since_ms;
    bool is_held; /* it stays here until the answer */
    bool is_rule_gone;
};
typedef void st_privacy_question_visit(void *arg, const struct st_privacy_question *question);

/* The shared files that an ignore rule has come to match. The subject is the rule. */
void st_ignored_shared_each(strata *s, st_privacy_question_visit *visit, void *arg);
/* The folders of memory whose project has an owner that the user has not agreed to. The subject is the owner. */
void st_new_owner_each(strata *s, st_privacy_question_visit *visit, void *arg);

#endif
