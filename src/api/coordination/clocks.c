/*
 * clocks.c - whether the machines agree on the time.
 *
 * One push from a wrong clock counts against this machine for an hour, even if that clock was corrected
 * since. So only a longer disagreement is a pending item. <state>/clock-differs has two times: when this
 * machine first found it, and when last.
 */
#include "api/internal/clocks.h"

#include "api/coordination/ledger_access.h"
#include "base/os/file_replace.h"

#include <inttypes.h>
#include <stdio.h>

#define CLOCK_FILE "clock-differs"
#define LASTING_MS (60ull * 60 * 1000)
/* A service looks every second, and need not write as often. */
#define NOTE_INTERVAL_MS (10ull * 60 * 1000)
/* After a longer gap, a disagreement is a new one. Machines with a daily job meet once a day. */
#define GAP_MS_MAX (25 * LASTING_MS)

struct disagreement {
    uint64_t first_ms, latest_ms;
};

static bool read_disagreement(const strata *s, uint64_t now_ms, struct disagreement *out)
{
    char text[48] = "";
    (void)st_file_head(st_path_in(s->log.dir, CLOCK_FILE).text, text, sizeof text);
    struct st_str rest = st_str_of(text);
    bool is_whole = st_take_digits(&rest, INT64_MAX, &out->first_ms) && st_take_text(&rest, " ") &&
                    st_take_digits(&rest, INT64_MAX, &out->latest_ms);
    return is_whole && out->latest_ms <= now_ms && now_ms <= out->latest_ms + GAP_MS_MAX;
}

void st_clock_note_disagreement(strata *s)
{
    if (s->ledger == NULL || s->log.read_only || st_ledger_clock_error_ms(s->ledger) == 0)
        return;

    struct disagreement noted;
    uint64_t now_ms = s->log.env->wall_ms(s->log.env->ctx);
    if (!read_disagreement(s, now_ms, &noted))
        noted = (struct disagreement){.first_ms = now_ms};
    if (now_ms < noted.latest_ms + NOTE_INTERVAL_MS)
        return;

    char text[48];
    struct st_fault ignored; /* the hour only begins again */
    (void)snprintf(text, sizeof text, "%" PRIu64 " %" PRIu64 "\n", noted.first_ms, now_ms);
    (void)st_file_put_shared(s->log.env, st_path_in(s->log.dir, CLOCK_FILE).text, st_str_of(text),
                             false, &ignored);
}

int64_t st_clock_lasting_error_ms(strata *s, uint64_t *since_ms)
{
    struct disagreement noted;
    if (!read_disagreement(s, s->log.env->wall_ms(s->log.env->ctx), &noted))
        return 0;
    if (noted.latest_ms <= noted.first_ms + LASTING_MS || st_lib_ledger_open(s) != STRATA_OK)
        return 0;

    /* A read brings what other processes have learnt about the clocks. */
    if (st_ledger_peek(s->ledger) != ST_OK)
        return 0;
    st_ledger_end(s->ledger);
    *since_ms = noted.first_ms;
    return st_ledger_clock_error_ms(s->ledger);
}
