/* guess.c - see guess.h. */
#include "api/files/decision/guess.h"

#include "api/files/decision/corrections.h"
#include "api/files/list/file_list.h"
#include "api/files/versions/stored_text.h"
#include "base/util/hash_map.h"
#include "base/util/text_scan.h"
#include "engine/markdown/text_edit.h"
#include "engine/merge/line_merge.h"
#include "engine/privacy/file_names.h"

#include <inttypes.h>
#include <stdlib.h>

/* Arrivals within one such period count as one, at the time of the last. So an entry has a dozen
 * at most. */
#define ARRIVAL_GRAIN_MS 60000u
/* The entries of two writers can have this many lines in common by chance. */
#define COMMON_LINES_MAX 2
/* A save that removes this many older lines in a row rewrites a passage. */
#define REWRITTEN_LINES_MIN 3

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

void st_arrivals_extend(const char *arrivals, uint64_t edits, uint64_t now_ms, struct st_buf *out)
{
    struct st_str rest = st_str_of(arrivals);
    for (struct arrival old; take_recent(&rest, now_ms, &old);) {
        /* The arrival of the file itself stays apart: each reader has seen those lines. */
        if (old.edits == 0 || old.time_ms / ARRIVAL_GRAIN_MS < now_ms / ARRIVAL_GRAIN_MS)
            st_buf_printf(out, "%" PRIu64 "@%" PRIu64 ",", old.edits, old.time_ms);
        else if (old.edits < edits)
            edits = old.edits;
    }
    st_buf_printf(out, "%" PRIu64 "@%" PRIu64 ",", edits, now_ms);
}

/* --- what the save has of each run ------------------------------------------------------------ */

/* Empty lines do not count. */
struct run_fate {
    uint32_t kept, missing;
    uint32_t unexplained; /* missing, and nothing shows that the writer knew them */
    uint32_t edited;      /* missing, but the save has a similar line nearby */
    bool has_head;        /* its first line is kept */
    bool is_recent;       /* it is another writer's, and has come lately */
    bool is_section;      /* that line is a heading */
    bool is_corrected;
    bool is_rewritten; /* the save replaces the passage that it stands in */
    bool is_contested; /* a missing line is a version of an open conflict */
    bool is_compound;  /* a missing line has several values of JSON */
};

/* The scopes of `known`. From OWN_LINE on: plus the edit that removed the line. */
enum { ADDED_LINE, MOVED_LINE, CONTESTED_LINE, OWN_LINE };

struct guess {
    const struct st_guess_facts *facts;
    const struct st_document *shown;
    uint64_t recent_after; /* the edits after so many have arrived lately */
    uint64_t news_after;   /* the same, or another agent has made them in this file */
    uint64_t first_text;   /* the edits that the file had when it came */
    uint64_t read;         /* the writer has seen so many edits */
    struct run_fate *fates;
    size_t *match;        /* for each line of `shown`: that of the save, or ST_NO_LINE */
    struct st_str *added; /* for each line of the save: its text if it is new, else empty */
    struct st_map known;
    size_t line_count, kept, missing;
    bool adds_lines;
    bool is_stale;  /* the save has a line that another writer has removed lately */
    bool *replaces; /* for each edit: it removed lines that the writer has surely seen */
};

static void read_arrivals(struct guess *g)
{
    struct st_str rest = st_str_of(g->facts->arrivals);
    struct arrival first, second;
    bool has_recent = take_recent(&rest, g->facts->time_ms, &first);
    while (has_recent && first.time_ms <= g->facts->granted_ms)
        has_recent = take_recent(&rest, g->facts->time_ms, &first);

    g->recent_after = has_recent ? first.edits : UINT64_MAX;
    if (g->recent_after == 0)
        g->first_text = take_recent(&rest, 0, &second) ? second.edits : UINT64_MAX;
}

static bool is_of_this_replica(const struct guess *g, const struct st_run *r)
{
    return r->replica == g->facts->replica;
}

/* A writer is a name on a replica. */
static bool is_written_by(const struct guess *g, const struct st_run *r, const char *agent)
{
    return is_of_this_replica(g, r) && st_str_equal(r->agent, st_str_of(agent));
}

/* The finder of a save is usually its writer. That alone proves nothing: see is_excused(). */
static bool is_known_to_finder(const struct guess *g, const struct st_run *r)
{
    return r->edit <= g->facts->finder_has_read || is_written_by(g, r, g->facts->finder);
}

static bool is_recent(const struct guess *g, const struct st_run *r)
{
    if (r->edit > g->recent_after)
        return !is_written_by(g, r, g->facts->author);

    uint64_t granted_ms = g->facts->granted_ms;
    bool precedes_grant =
        granted_ms != 0 && (!is_of_this_replica(g, r) || r->time.ms <= granted_ms);
    if (precedes_grant)
        return false;

    /* An edit that another agent has made in this file arrived when it was written. */
    return r->time.ms + ST_RECENT_MS >= g->facts->time_ms &&
           !st_str_equal(r->agent, st_str_of(g->facts->author));
}

static bool compare(struct guess *g)
{
    ST_AUTO(st_buf_release) struct st_buf before = st_buf_new();
    struct st_str rest = g->facts->text;
    st_document_text(g->shown, &before);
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

    for (size_t j = 0; j < g->line_count; j++) {
        g->adds_lines |= g->added[j].n > 0;
        if (g->added[j].n > 0)
            *st_map_at(&g->known, ADDED_LINE, st_line_without_comma(g->added[j])) = 1;
    }
    for (rest = g->facts->moved; rest.n > 0;)
        *st_map_at(&g->known, MOVED_LINE, st_take_until(&rest, '\n')) = 1;
    for (rest = g->facts->contested; rest.n > 0;)
        *st_map_at(&g->known, CONTESTED_LINE, st_take_until(&rest, '\n')) = 1;
    return true;
}

/* A merge, or another writer's comma, removes a line and writes it again. It is still its author's. */
static void note_removed_lines(struct guess *g, const struct st_run *r)
{
    bool is_own = is_written_by(g, r, g->facts->author);
    struct st_cuts cuts = r->cuts;
    for (struct st_cut cut; st_cut_take(&cuts, &cut);) {
        bool is_news = cut.edit > g->news_after;
        for (uint32_t k = 0; (is_own || is_news) && k < cut.count; k++) {
            struct st_str line = st_line_without_comma(st_run_line(r, cut.first + k));
            g->is_stale |= is_news && st_map_get(&g->known, ADDED_LINE, line) != 0;
            if (is_own && cut.edit > g->recent_after)
                *st_map_at(&g->known, OWN_LINE + cut.edit, line) = 1;
        }
    }
}

/* What else counts as a correction. */
enum { BY_LABEL = 1, BY_EXTENSION = 2 };

/* Whether the save has moved the line, or corrected it. */
static bool has_correction(const struct guess *g, struct st_str line, size_t near, unsigned signs)
{
    bool has_rows = st_name_has_extension(g->facts->path, "jsonl ndjson csv");
    size_t first = near > ST_CORRECTION_REACH ? near - ST_CORRECTION_REACH : 0;
    for (size_t j = first; j < g->line_count && j < near + ST_CORRECTION_REACH; j++) {
        struct st_str added = g->added[j];
        if (added.n == 0)
            continue;
        bool corrects = has_rows ? st_corrects_row(line, added) : st_corrects_line(line, added);
        bool extends = (signs & BY_EXTENSION) != 0 && st_extends_line(line, added);
        bool has_label = (signs & BY_LABEL) != 0 && !has_rows && st_lines_share_label(line, added);
        if (corrects || extends || has_label || st_str_equal(line, added))
            return true;
    }
    return false;
}

static bool has_several_keys(const struct guess *g, struct st_str line)
{
    const char *first = st_text_find(line, "\":");
    if (first == NULL || !st_name_has_extension(g->facts->path, "json"))
        return false;
    return st_text_find(st_text_from(line, (size_t)(first - line.p) + 1), "\":") != NULL;
}

static void note_line(struct guess *g, uint32_t run, struct st_str line, bool is_kept, size_t near)
{
    const struct st_run *r = &g->shown->runs[run];
    struct run_fate *fate = &g->fates[run];
    bool is_head = fate->kept + fate->missing == 0;
    is_kept = is_kept || st_map_get(&g->known, MOVED_LINE, line) != 0;
    if (is_head) {
        fate->has_head = is_kept;
        fate->is_section = line.p[0] == '#';
    }
    fate->kept += is_kept;
    fate->missing += !is_kept;
    g->kept += is_kept;
    g->missing += !is_kept;
    if (is_kept)
        return;

    fate->is_contested |= st_map_get(&g->known, CONTESTED_LINE, line) != 0;
    unsigned signs = is_known_to_finder(g, r) ? BY_EXTENSION | BY_LABEL : BY_EXTENSION;
    if (is_head && fate->is_recent)
        fate->is_corrected = has_correction(g, line, near, signs);
    if (st_map_get(&g->known, ADDED_LINE, st_line_without_comma(line)) != 0 ||
        st_map_get(&g->known, OWN_LINE + r->edit, st_line_without_comma(line)) != 0)
        return;

    /* One line without a similar one settles the question, so the search ends there. */
    if (fate->is_recent && fate->edited == fate->unexplained)
        fate->edited += has_correction(g, line, near, BY_LABEL);
    fate->is_compound |= has_several_keys(g, line);
    fate->unexplained++;
}

static void find_fates(struct guess *g)
{
    const struct st_document *shown = g->shown;
    size_t i = 0, near = 0;
    for (const struct st_span *span = shown->spans; span < shown->spans + shown->span_count;
         span++) {
        for (uint32_t k = 0; k < span->count; k++, i++) {
            struct st_str line = st_run_line(&shown->runs[span->run], span->first + k);
            bool is_kept = g->match[i] != ST_NO_LINE;
            near = is_kept ? g->match[i] : near;
            if (line.n > 0)
                note_line(g, span->run, line, is_kept, near);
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
    const struct st_run *newest = NULL;
    for (size_t i = 0; i < g->shown->run_count; i++) {
        const struct st_run *r = &g->shown->runs[i];
        bool is_proof = g->fates[i].is_recent && was_read(&g->fates[i]);
        bool is_same_record = newest != NULL && st_dot_compare(newest->id.dot, r->id.dot) == 0;
        if ((is_proof || is_same_record) && (newest == NULL || r->edit > newest->edit))
            newest = r;
    }
    return newest != NULL ? newest->edit : 0;
}

static bool is_first_text(const struct guess *g, const struct st_run *r)
{
    if (is_of_this_replica(g, r))
        return false;
    return r->edit <= g->first_text || (r->found && r->edit <= g->recent_after);
}

/* An edit that changes a line of such an edit replaces, too. True: it has found another one. */
static bool find_replacements(struct guess *g)
{
    const struct st_document *shown = g->shown;
    bool has_grown = false;
    for (size_t i = 0; i < shown->run_count; i++) {
        const struct st_run *r = &shown->runs[i];
        if (r->edit > shown->edits)
            continue;

        bool is_old = !g->fates[i].is_recent || r->edit <= g->read || is_first_text(g, r);
        struct st_cuts cuts = r->cuts;
        for (struct st_cut cut; (is_old || g->replaces[r->edit]) && st_cut_take(&cuts, &cut);) {
            if (cut.edit > shown->edits || g->replaces[cut.edit])
                continue;
            g->replaces[cut.edit] = has_grown = true;
        }
    }
    return has_grown;
}

/* The parts of a long text are consecutive operations at one place, and only one removes lines. */
static void spread_to_parts(struct guess *g)
{
    const struct st_document *shown = g->shown;
    for (size_t first = 0, end = 0; first < shown->run_count; first = end) {
        const struct st_run *head = &shown->runs[first];
        bool replaces = false;
        for (end = first; end < shown->run_count; end++) {
            const struct st_run *r = &shown->runs[end];
            if (st_dot_compare(r->id.dot, head->id.dot) != 0 || r->parent != head->parent ||
                r->place.line.line != head->place.line.line)
                break;
            replaces |= r->edit <= shown->edits && g->replaces[r->edit];
        }
        for (size_t i = first; replaces && i < end && shown->runs[i].edit <= shown->edits; i++)
            g->replaces[shown->runs[i].edit] = true;
    }
}

static bool is_unread_addition(const struct guess *g, size_t run)
{
    const struct st_run *r = &g->shown->runs[run];
    const struct run_fate *fate = &g->fates[run];
    return fate->is_recent && r->edit > g->read && !is_first_text(g, r) && !g->replaces[r->edit] &&
           is_absent(fate);
}

static void mark_rewritten(struct guess *g, size_t first_span, size_t end_span, size_t removed)
{
    for (size_t i = first_span; removed >= REWRITTEN_LINES_MIN && i < end_span; i++)
        g->fates[g->shown->spans[i].run].is_rewritten = true;
}

/* An addition means little without the passage around it. So it goes if the save replaces that. */
static void find_rewritten(struct guess *g)
{
    const struct st_document *shown = g->shown;
    size_t line = 0, first_span = 0, removed = 0;
    for (size_t i = 0; i < shown->span_count; i++) {
        const struct st_span *span = &shown->spans[i];
        for (uint32_t k = 0; k < span->count; k++, line++) {
            if (st_run_line(&shown->runs[span->run], span->first + k).n == 0)
                continue;
            if (g->match[line] == ST_NO_LINE) {
                removed += !is_unread_addition(g, span->run);
                continue;
            }
            mark_rewritten(g, first_span, i + 1, removed);
            first_span = i;
            removed = 0;
        }
    }
    mark_rewritten(g, first_span, shown->span_count, removed);
}

/* The runs of a record were one save. If a part of it goes with its passage, the rest means little. */
static void spread_to_records(struct guess *g)
{
    const struct st_run *runs = g->shown->runs;
    for (size_t first = 0, end = 0; first < g->shown->run_count; first = end) {
        bool is_rewritten = false;
        for (end = first; end < g->shown->run_count; end++) {
            if (st_dot_compare(runs[end].id.dot, runs[first].id.dot) != 0)
                break;
            is_rewritten |= g->fates[end].is_rewritten && g->fates[end].missing > 0;
        }
        for (size_t i = first; i < end; i++)
            g->fates[i].is_rewritten = is_rewritten;
    }
}

/* Whether the writer must have seen the lines of the run that it removes. */
static bool is_excused(const struct guess *g, size_t run)
{
    const struct st_run *r = &g->shown->runs[run];
    const struct run_fate *fate = &g->fates[run];
    if (fate->unexplained == 0 || is_written_by(g, r, g->facts->author))
        return true;
    if (g->facts->is_blind)
        return false;

    /* A save from an older text would not have a new version of the very line, unless that has several values. */
    bool is_edited = fate->edited == fate->unexplained;
    bool is_targeted = is_edited && !fate->is_compound;
    bool is_deliberate = !g->is_stale && (is_targeted || !g->adds_lines);
    if (!fate->is_recent || (is_known_to_finder(g, r) && is_deliberate))
        return true;

    /* Two writers' values can share most lines, such as brackets. Two whole files do not. */
    bool keeps_rest = g->kept > g->missing || (g->kept > 0 && (g->missing == 1 || is_edited));
    bool keeps_rest_of_line = fate->is_corrected && is_edited;
    return is_first_text(g, r) && (keeps_rest || keeps_rest_of_line || was_read(fate));
}

static void judge_runs(struct guess *g, struct st_guess *out)
{
    /* If nothing is new, the removal was the purpose. Lines cannot be put back into JSON or code. */
    const char *path = g->facts->path;
    bool is_rigid = st_name_has_extension(path, "json") || g->facts->is_code ||
                    st_stored_is_binary(g->facts->text);
    bool may_keep = g->adds_lines && !is_rigid;
    for (size_t i = 0; i < g->shown->run_count; i++) {
        /* A pointer is no line of the file. Each save of a binary file replaces it. */
        if (g->fates[i].missing == 0 || st_stored_has_pointer(g->shown->runs[i].text))
            continue;

        /* Removing a version is how a writer settles a conflict, so that is only listed. */
        bool seems_unread = may_keep && is_unread_addition(g, i) && !g->fates[i].is_rewritten;
        bool is_kept = seems_unread && !g->fates[i].is_contested;
        if (seems_unread || !is_excused(g, i))
            out->runs[out->count++] = (struct st_unseen_run){g->shown->runs[i].id, is_kept};
        out->keeps_lines |= is_kept;
    }
}

/* False: out of memory. */
static bool guess(struct guess *g, struct st_guess *out)
{
    const struct st_document *shown = g->shown;
    bool has_doubt = g->facts->is_blind;
    read_arrivals(g);
    g->news_after = g->recent_after;
    for (size_t i = 0; i < shown->run_count; i++) {
        const struct st_run *r = &shown->runs[i];
        g->fates[i].is_recent = r->edit <= shown->edits && is_recent(g, r);
        has_doubt |= g->fates[i].is_recent;
        if (g->fates[i].is_recent && r->edit <= g->news_after)
            g->news_after = r->edit - 1;
    }
    if (!has_doubt)
        return true;

    g->replaces = calloc(shown->edits + 1, sizeof *g->replaces);
    out->runs = calloc(shown->run_count, sizeof *out->runs);
    if (g->replaces == NULL || out->runs == NULL || !compare(g))
        return false;

    for (size_t i = 0; i < shown->run_count; i++)
        note_removed_lines(g, &shown->runs[i]);
    find_fates(g);
    g->read = last_edit_read(g);
    while (find_replacements(g))
        ;
    spread_to_parts(g);
    find_rewritten(g);
    spread_to_records(g);
    judge_runs(g, out);
    return true;
}

bool st_guess_needs_history(const struct st_guess_facts *facts)
{
    const struct st_document *shown = facts->shown;
    struct guess g = {.facts = facts};
    read_arrivals(&g);
    if (g.recent_after < shown->horizon)
        return true;

    for (size_t i = 0; i < shown->span_count; i++) {
        const struct st_run *r = &shown->runs[shown->spans[i].run];
        bool is_own = facts->author != NULL && st_str_equal(r->agent, st_str_of(facts->author));
        if (r->edit <= shown->horizon && !is_own && r->time.ms + ST_RECENT_MS >= facts->time_ms)
            return true;
    }
    return false;
}

bool st_guess_unseen(const struct st_guess_facts *facts, struct st_guess *out)
{
    *out = (struct st_guess){0};
    if (facts->shown->span_count == 0 || facts->shown->run_count == 0)
        return true;

    struct guess g = {facts, facts->shown,
                      .fates = calloc(facts->shown->run_count, sizeof *g.fates)};
    bool has_memory = g.fates != NULL && guess(&g, out);
    free(g.fates);
    free(g.match);
    free(g.added);
    free(g.replaces);
    return st_map_release(&g.known) && has_memory;
}

void st_guess_release(struct st_guess *guess)
{
    free(guess->runs);
    *guess = (struct st_guess){0};
}

static int compare_with_run(const void *id, const void *run)
{
    return st_run_id_compare(*(const struct st_run_id *)id,
                             ((const struct st_unseen_run *)run)->id);
}

const struct st_unseen_run *st_guess_find(const struct st_guess *guess, struct st_run_id id)
{
    if (guess->count == 0)
        return NULL;
    return bsearch(&id, guess->runs, guess->count, sizeof *guess->runs, compare_with_run);
}
