/* drafts.c - lets the records of many files share one push, in an ephemeral clone. */
#include "api/files/saves/drafts.h"

#include "api/files/recording/appending.h"
#include "api/files/rules/left_out.h"
#include "api/internal/git_remotes.h"

bool st_files_draft_begin(strata *s)
{
    struct st_files *f = s->files;
    f->earlier_draft_count = f->drafts.count;
    f->drafts.is_open = st_log_is_ephemeral(&s->log) && !f->drafts.was_refused;
    return f->drafts.is_open;
}

uint64_t st_files_draft_end(strata *s)
{
    struct st_files *f = s->files;
    f->drafts.is_open = false;
    return f->drafts.count > f->earlier_draft_count ? f->drafts.count : 0;
}

int st_files_push_drafts(strata *s, uint64_t number)
{
    struct st_files *f = s->files;
    if (f->drafts.lines.n > 0) { /* otherwise this would need a push of its own at the end */
        (void)st_files_draft_begin(s);
        st_left_out_publish(s);
        (void)st_files_draft_end(s);
    }

    int code = st_drafts_push(s, &f->drafts, number);
    f->recorded |= f->drafts.pushed_count > 0;
    if (code != STRATA_OK)
        f->result.taken_in = 0;
    if (st_dot_compare(f->removals.first_record, ST_DRAFT_DOT) == 0 && f->drafts.lines.n == 0)
        f->removals.first_record = f->drafts.first;
    return code;
}

bool st_files_drafts_are_declined(strata *s)
{
    return s->files->drafts.failure.code == ST_UNAVAILABLE &&
           st_remote_ledger_refusal(s).answer >= ST_GIT_DECLINED;
}

void st_files_stop_drafting(strata *s)
{
    st_drafts_release(&s->files->drafts);
    s->files->drafts.was_refused = true;
}
