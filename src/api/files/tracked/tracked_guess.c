/*
 * tracked_guess.c - guesses what a writer without a mark has not seen.
 *
 * A save that lacks a line of another writer either removes it, or was made from an older text. The
 * second is possible only if the line has come into this file lately. Then an addition is kept, and a
 * replacement goes to the later writer. Either guess is listed.
 *
 * A line may arrive days after it was written. So the file's entry has its recent arrivals, the
 * oldest first: "<edits before>@<time, ms>,".
 */
#include "api/files/tracked/tracked_base.h"

#include "api/files/merges/tracked_merge.h"
#include "api/files/tracked/tracked_skipped_names.h"
#include "engine/merge/line_merge.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>

/* Arrivals within one such period count as one, at the time of the last. So an entry has a dozen
 * at most. */
#define ARRIVAL_GRAIN_MS 60000u
/* A correction stands near the line that it replaces. Lines in either direction. */
#define CORRECTION_REACH 200
/* The entries of two writers can have this many lines in common by chance. */
#define COMMON_LINES_MAX 2

/* --- arrivals --------------------------------------------------------------------------------- */

struct arrival {
    uint64_t edits, time_ms;
};

/* Takes the next arrival that is recent at `time_ms`. */
static bool take_recent(struct st_str *list, uint64_t time_ms, struct arrival *out)
{
    while (st_take_digits(list, ST_NUMBER_MAX, &out->edits) && st_take_text(list, "@") &&
           st_take_digits(list, ST_NUMBER_MAX, &out->time_ms) && st_take_text(list, ","))
        if (out->time_ms + ST_RECENT_MS >= time_ms)
            return true;
    return false;
}

void st_tracked_note_arrival(struct st_tracked *t, uint64_t edits)
{
    ST_AUTO(st_buf_release) struct st_buf list = st_buf_new();
    uint64_t now_ms = t->s->log.env->wall_ms(t->s->log.env->ctx);
    struct st_str rest = st_str_of(t->e->arrivals);
    for (struct arrival old; take_recent(&rest, now_ms, &old);) {
        /* The arrival of the file itself stays apart: each reader has seen those lines. */
        if (old.edits == 0 || old.time_ms / ARRIVAL_GRAIN_MS < now_ms / ARRIVAL_GRAIN_MS)
            st_buf_printf(&list, "%" PRIu64 "@%" PRIu64 ",", old.edits, old.time_ms);
        else if (old.edits < edits)
            edits = old.edits;
    }
    st_buf_printf(&list, "%" PRIu64 "@%" PRIu64 ",", edits, now_ms);

    const char *copy = st_arena_text(&t->s->files->registry.arena, st_buf_str(&list));
    if (copy != NULL)
        t->e->arrivals = copy;
}

/* --- corrections ------------------------------------------------------------------------------ */

/* Takes the start of a line, up to the end of a date or time of day that comes before any word. */
static struct st_str take_timestamp(struct st_str *line)
{
    size_t end = 0;
    bool has_time = false;
    for (size_t i = 0; i < line->n; i++) {
        unsigned char c = (unsigned char)line->p[i];
        bool follows_digit = end == i && i > 0;
        bool is_separator = follows_digit && strchr(":-/TZ", c) != NULL;
        if (isdigit(c))
            end = i + 1;
        else if (!is_separator && (isalpha(c) || c >= 0x80))
            break;
        has_time |= is_separator && i + 1 < line->n && isdigit((unsigned char)line->p[i + 1]);
    }
    return st_take_front(line, has_time ? end : 0);
}

/* What is left of `old` without the start and the end that it shares with `new`. */
static struct st_str changed_part(struct st_str old, struct st_str new)
{
    size_t shorter = old.n < new.n ? old.n : new.n, start = 0, end = 0;
    while (start < shorter && old.p[start] == new.p[start])
        start++;
    while (end < shorter - start && old.p[old.n - 1 - end] == new.p[new.n - 1 - end])
        end++;
    return (struct st_str){old.p + start, old.n - start - end};
}

static bool share_over_half(struct st_str old, struct st_str new)
{
    size_t longer = old.n > new.n ? old.n : new.n;
    return 2 * (old.n - changed_part(old, new).n) > longer;
}

/* Entries of a log resemble each other by their times alone, and the headings of two entries often
 * differ in one word. */
static bool corrects_line(struct st_str old, struct st_str new)
{
    if (st_text_starts(old, "#"))
        return false;

    struct st_str old_time = take_timestamp(&old), new_time = take_timestamp(&new);
    return st_str_equal(old_time, new_time) && share_over_half(old, new);
}

static bool has_digit(struct st_str text)
{
    for (size_t i = 0; i < text.n; i++)
        if (isdigit((unsigned char)text.p[i]))
            return true;
    return false;
}

/* All rows of a table resemble each other. Their ids and times tell them apart. */
static bool corrects_row(struct st_str old, struct st_str new)
{
    struct st_str changed = changed_part(old, new);
    bool extends_number = has_digit(st_text_cut(changed_part(new, old), 1));
    return share_over_half(old, new) && has_digit(old) && !has_digit(changed) && !extends_number;
}

/* --- what the save has of each run ------------------------------------------------------------ */

/* Empty lines do not count. */
struct run_fate {
    uint32_t kept, missing;
    bool has_head;   /* its first line is kept */
    bool is_recent;  /* it is another writer's, and has come lately */
    bool is_section; /* that line is a heading */
    bool is_corrected;
};

struct guess {
    struct st_new_save *save;
    uint64_t recent_after; /* the edits after so many have arrived lately */
    uint64_t first_text;   /* the edits that the file had when it came */
    struct run_fate *fates;
    size_t *match;        /* for each line of the base: that of the save, or ST_NO_LINE */
    struct st_str *added; /* for each line of the save: its text if it is new, else empty */
    size_t line_count;
    bool adds_lines;
    bool *replaces; /* for each edit: it removed lines that the writer has surely seen */
};

static void read_arrivals(struct guess *g)
{
    const struct st_new_save *save = g->save;
    struct st_str rest = st_str_of(save->t->e->arrivals);
    struct arrival first, second;
    g->recent_after = take_recent(&rest, save->time_ms, &first) ? first.edits : UINT64_MAX;
    if (g->recent_after == 0)
        g->first_text = take_recent(&rest, 0, &second) ? second.edits : UINT64_MAX;
}

static bool is_of_this_replica(const struct st_tracked *t, const struct st_run *r)
{
    return r->id.dot.writer.replica == st_log_writer(&t->s->log).replica;
}

/* A writer is a name on a replica. */
static bool is_own(const struct st_tracked *t, const struct st_run *r)
{
    return is_of_this_replica(t, r) && st_str_equal(r->agent, st_str_of(t->author));
}

static bool is_recent(const struct guess *g, const struct st_run *r)
{
    const struct st_tracked *t = g->save->t;
    if (r->edit > g->recent_after)
        return !is_own(t, r);

    /* An edit that another agent has made in this file arrived when it was written. */
    return r->time.ms + ST_RECENT_MS >= g->save->time_ms &&
           !st_str_equal(r->agent, st_str_of(t->author));
}

static bool compare(struct guess *g)
{
    ST_AUTO(st_buf_release) struct st_buf before = st_buf_new();
    struct st_str rest = st_buf_str(&g->save->lines);
    st_document_text(&g->save->base, &before);
    g->line_count = st_line_count(rest);
    g->added = calloc(g->line_count + 1, sizeof *g->added);
    if (g->added == NULL || before.failed ||
        st_lines_match(st_buf_str(&before), rest, &g->match) != ST_OK)
        return false;

    for (size_t j = 0; j < g->line_count; j++)
        g->added[j] = st_take_until(&rest, '\n');
    for (size_t i = st_line_count(st_buf_str(&before)); i-- > 0;)
        if (g->match[i] != ST_NO_LINE)
            g->added[g->match[i]].n = 0;
    for (size_t j = 0; j < g->line_count; j++)
        g->adds_lines |= g->added[j].n > 0;
    return true;
}

/* Whether the save has moved the line, or corrected it. */
static bool has_correction(const struct guess *g, struct st_str line, size_t near)
{
    bool has_rows = st_name_has_extension(g->save->t->e->path, "jsonl ndjson csv");
    size_t first = near > CORRECTION_REACH ? near - CORRECTION_REACH : 0;
    for (size_t j = first; j < g->line_count && j < near + CORRECTION_REACH; j++) {
        struct st_str added = g->added[j];
        bool corrects = has_rows ? corrects_row(line, added) : corrects_line(line, added);
        if (corrects || st_str_equal(line, added))
            return true;
    }
    return false;
}

static void find_fates(struct guess *g)
{
    const struct st_document *base = &g->save->base;
    size_t i = 0, near = 0;
    for (const struct st_span *span = base->spans; span < base->spans + base->span_count; span++) {
        struct run_fate *fate = &g->fates[span->run];
        for (uint32_t k = 0; k < span->count; k++, i++) {
            struct st_str line = st_run_line(&base->runs[span->run], span->first + k);
            bool is_kept = g->match[i] != ST_NO_LINE;
            near = is_kept ? g->match[i] : near;
            if (line.n == 0)
                continue;

            if (fate->kept + fate->missing == 0) {
                fate->has_head = is_kept;
                fate->is_section = line.p[0] == '#';
                fate->is_corrected = !is_kept && fate->is_recent && has_correction(g, line, near);
            }
            fate->kept += is_kept;
            fate->missing += !is_kept;
        }
    }
}

/* --- the guess -------------------------------------------------------------------------------- */

static bool was_read(const struct run_fate *fate)
{
    return fate->has_head && fate->kept > fate->missing;
}

/* Whether the save lacks the run as a whole, apart from lines that its own entry has by chance. */
static bool is_absent(const struct run_fate *fate)
{
    bool is_chance =
        fate->kept <= COMMON_LINES_MAX && fate->kept < fate->missing + fate->is_section;
    return !fate->has_head && !fate->is_corrected && is_chance;
}

/* Whoever has read a run has seen all that had arrived before it, and the rest of its record. */
static uint64_t last_edit_read(const struct guess *g)
{
    const struct st_document *base = &g->save->base;
    const struct st_run *newest = NULL;
    for (size_t i = 0; i < base->run_count; i++) {
        const struct st_run *r = &base->runs[i];
        bool is_proof = g->fates[i].is_recent && was_read(&g->fates[i]);
        bool is_same_record = newest != NULL && st_dot_compare(newest->id.dot, r->id.dot) == 0;
        if ((is_proof || is_same_record) && (newest == NULL || r->edit > newest->edit))
            newest = r;
    }
    return newest != NULL ? newest->edit : 0;
}

static bool is_first_text(const struct guess *g, const struct st_run *r)
{
    if (is_of_this_replica(g->save->t, r))
        return false;
    return r->edit <= g->first_text || (r->found && r->edit <= g->recent_after);
}

/* An edit that changes a line of such an edit replaces, too. True: it has found another one. */
static bool find_replacements(struct guess *g, uint64_t read)
{
    const struct st_document *base = &g->save->base;
    bool has_grown = false;
    for (size_t i = 0; i < base->run_count; i++) {
        const struct st_run *r = &base->runs[i];
        if (r->edit > base->edits)
            continue;

        bool is_old = !g->fates[i].is_recent || r->edit <= read || is_first_text(g, r);
        struct st_cuts cuts = r->cuts;
        for (struct st_cut cut; (is_old || g->replaces[r->edit]) && st_cut_take(&cuts, &cut);) {
            if (cut.edit > base->edits || g->replaces[cut.edit])
                continue;
            g->replaces[cut.edit] = has_grown = true;
        }
    }
    return has_grown;
}

/* The parts of a long text are consecutive operations at one place, and only one removes lines. */
static void spread_to_parts(struct guess *g)
{
    const struct st_document *base = &g->save->base;
    for (size_t first = 0, end = 0; first < base->run_count; first = end) {
        const struct st_run *head = &base->runs[first];
        bool replaces = false;
        for (end = first; end < base->run_count; end++) {
            const struct st_run *r = &base->runs[end];
            if (st_dot_compare(r->id.dot, head->id.dot) != 0 || r->parent != head->parent ||
                r->place.line.line != head->place.line.line)
                break;
            replaces |= r->edit <= base->edits && g->replaces[r->edit];
        }
        for (size_t i = first; replaces && i < end && base->runs[i].edit <= base->edits; i++)
            g->replaces[base->runs[i].edit] = true;
    }
}

static void decide(struct guess *g)
{
    struct st_new_save *save = g->save;
    uint64_t read = last_edit_read(g);
    while (find_replacements(g, read))
        ;
    spread_to_parts(g);

    /* If nothing is new, the removal was the purpose. Lines cannot be put back into JSON. */
    bool may_keep = g->adds_lines && !st_tracked_is_json(save->t);
    for (size_t i = 0; i < save->base.run_count; i++) {
        struct st_run *r = &save->base.runs[i];
        const struct run_fate *fate = &g->fates[i];
        if (fate->missing == 0)
            continue;

        bool is_addition = !is_first_text(g, r) && !g->replaces[r->edit];
        if (may_keep && fate->is_recent && r->edit > read && is_addition && is_absent(fate)) {
            for (uint32_t twin = r->first_twin; twin != ST_NO_RUN;
                 twin = save->base.runs[twin].next_twin)
                memset(save->base.runs[twin].states, ST_LINE_GONE, r->line_count);
            save->reason =
                "the save lacked lines that another writer had just added; they were kept";
        } else if (save->is_blind) {
            save->doubted[i] = !is_own(save->t, r);
        } else {
            /* Two writers' values can share most lines, such as brackets. Two whole files do not. */
            bool has_read_file = is_first_text(g, r) && was_read(fate);
            save->doubted[i] = fate->is_recent && !has_read_file;
        }
    }
    st_document_order(&save->base);
}

/* False: out of memory. */
static bool guess(struct guess *g)
{
    struct st_new_save *save = g->save;
    const struct st_document *base = &save->base;
    bool has_doubt = save->is_blind;
    read_arrivals(g);
    for (size_t i = 0; i < base->run_count; i++) {
        g->fates[i].is_recent = base->runs[i].edit <= base->edits && is_recent(g, &base->runs[i]);
        has_doubt |= g->fates[i].is_recent;
    }
    if (!has_doubt)
        return true;

    g->replaces = calloc(base->edits + 1, sizeof *g->replaces);
    save->doubted = calloc(base->run_count, sizeof *save->doubted);
    if (g->replaces == NULL || save->doubted == NULL || !compare(g))
        return false;

    find_fates(g);
    decide(g);
    return true;
}

int st_new_save_guess(struct st_new_save *save)
{
    if (save->base.span_count == 0 || save->base.run_count == 0)
        return STRATA_OK;

    struct guess g = {.save = save, .fates = calloc(save->base.run_count, sizeof *g.fates)};
    bool has_memory = g.fates != NULL && guess(&g);
    free(g.fates);
    free(g.match);
    free(g.added);
    free(g.replaces);
    return has_memory ? STRATA_OK : st_lib_no_memory(save->t->s);
}
