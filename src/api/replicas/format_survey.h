/* format_survey.h - who and what keeps the format number from rising (api/internal/workspace_format.h). */
#ifndef ST_FORMAT_SURVEY_H
#define ST_FORMAT_SURVEY_H

#include "api/handle/handle.h"
#include "api/internal/workspace_format.h"
#include "engine/strong/rules/rules.h"

struct st_format_survey {
    struct st_laggard *laggards; /* lent by the arena */
    size_t laggard_count;
    size_t known_count, recent_count; /* of other machines */
    bool is_raised_elsewhere;         /* the ledger says so; nothing else is filled in then */
    bool
        has_ledger; /* otherwise another replica is the coordinator, and the names below are empty */
    char running_key[ST_KEY_SIZE_MAX + 1]; /* "": none */
    char old_lock[ST_NAME_SIZE_MAX + 1]; /* that a process of an earlier program holds; "": none */
    bool has_old_worker;                 /* such a process has got a claim */
    char job_lease[ST_KEY_SIZE_MAX + 1]; /* a lock or claim that a job holds; "": none */
};

/* From the records and entries that are here. Not within a read. */
int st_format_survey(strata *s, struct st_format_survey *out);
/* For a workspace of the formats 1 to 4. Finds only what is running, and leaves out silent machines. */
int st_format_survey_old(strata *s, struct st_format_survey *out);

#endif
