/*
 * resolve_file.c - see resolve_file.h.
 *
 * An answer edits the file, which may give its other conflicts new ids or versions, or close them. So
 * this works in rounds: it looks the conflicts up, and answers those that are still as it found them.
 */
#include "actions/operator/resolve_file.h"

#include "actions/operator/case_option.h"
#include "actions/pending/overlaps.h"
#include "api/internal/front_links.h"
#include "base/os/file_io.h"
#include "base/util/text_scan.h"

/* The conflicts of the file at one moment. */
struct file_round {
    const struct whole_file_answer *answer;
    size_t count;
    uint32_t checksum;
    json_t *choices; /* [exact id, number of the version, attribute] of each that the answer fits */
};

static void round_release(struct file_round *round)
{
    json_decref(round->choices);
}

static int note_conflict(void *arg, const strata_pending *p)
{
    struct file_round *round = arg;
    const char *path = overlap_path(p);
    if (path == NULL || strcmp(path, round->answer->path) != 0)
        return 0;

    round->count++;
    round->checksum += overlap_checksum(p);

    size_t number = 0;
    if (round->answer->replica != NULL) {
        number = overlap_version_of(p, round->answer->replica);
        if (number == 0)
            return 0;
    }

    char exact[sizeof p->id];
    strata_pending_exact_id(p, exact);
    json_t *choice = json_pack("[s,I,s]", exact, (json_int_t)number, p->attribute);
    return json_array_append_new(round->choices, choice) == 0 ? 0 : STRATA_NO_MEMORY;
}

static int look_up(strata *s, struct file_round *round)
{
    json_decref(round->choices);
    *round = (struct file_round){.answer = round->answer, .choices = json_array()};
    return strata_pending_each(s, STRATA_PENDING_CONFLICT, 0, note_conflict, round);
}

static int check_first_round(struct action_call *call, const struct file_round *round)
{
    const struct whole_file_answer *answer = round->answer;
    char checksum[16];
    (void)snprintf(checksum, sizeof checksum, OVERLAP_CHECKSUM_FORMAT, round->checksum);

    if (round->count == 0)
        action_refuse(call, STRATA_NOT_FOUND,
                      "nothing was changed; `strata pending` shows the paths that have conflicts",
                      "%s has no conflicts", say_shown(answer->path).text);
    else if (answer->checksum != NULL && strcmp(answer->checksum, checksum) != 0)
        action_refuse(call, STRATA_CONFLICT, CASE_GONE_HINT,
                      "the conflicts in %s have changed; choose again",
                      say_shown(answer->path).text);
    else if (json_array_size(round->choices) == 0)
        action_refuse(call, STRATA_NOT_FOUND, CASE_GONE_HINT,
                      "no conflict in %s has exactly one version from %s",
                      say_shown(answer->path).text, say_shown(answer->replica).text);
    else
        return STRATA_OK;
    return action_recommend(call, "pending");
}

/* Stops when *answered has reached `answered_max`. */
static int answer_round(struct action_call *call, const struct file_round *round,
                        size_t answered_max, size_t *answered)
{
    for (size_t i = 0; i < json_array_size(round->choices) && *answered < answered_max; i++) {
        const json_t *choice = json_array_get(round->choices, i);
        const char *exact_id = json_string_value(json_array_get(choice, 0));
        strata_resolution resolution = {
            .size = sizeof resolution,
            .take = round->answer->replica != NULL ? STRATA_TAKE_NUMBER : STRATA_TAKE_LATEST,
            .number = (size_t)json_integer_value(json_array_get(choice, 1)),
        };

        int code = strata_resolve(call->s, exact_id, &resolution, NULL);
        bool has_changed = code == STRATA_NOT_FOUND || code == STRATA_CONFLICT;
        if (has_changed)
            continue;
        if (code != STRATA_OK)
            return code;

        ++*answered;
        if (call->notes == NULL)
            resolve_note_if_merged(call, json_string_value(json_array_get(choice, 2)));
    }
    return STRATA_OK;
}

/* `pending` shows paths from the top, and programs pass those on from any directory. So only the spellings
 * that `pending` never shows begin at the caller's directory. */
static const char *path_from_top(struct action_call *call, const struct whole_file_answer *answer)
{
    char nearby[STRATA_PATH_SIZE];
    const char *dir = call->caller.dir != NULL ? call->caller.dir : ".";
    struct st_str given = st_str_of(answer->path);
    bool is_from_caller =
        st_text_starts(given, "/") || st_text_starts(given, "./") || st_text_starts(given, "../");
    if (is_from_caller && st_given_path_is_linked(call->s, answer->path, nearby))
        return action_format(call, "%s", nearby);
    if (strata_reserve_resolve(call->s, dir, answer->path, false, nearby) != STRATA_OK)
        return answer->path;
    if (is_from_caller)
        return action_format(call, "%s", nearby);

    bool is_from_pending = answer->checksum != NULL;
    bool is_ambiguous =
        strcmp(nearby, answer->path) != 0 && st_is_file(st_path_in(dir, "%s", answer->path).text);
    if (is_ambiguous && !is_from_pending)
        action_warn(
            call,
            "--file counts from the top of the worktree; for the file in this directory, give %s",
            say_shown(nearby).text);
    return answer->path;
}

int resolve_file(struct action_call *call, const struct whole_file_answer *given)
{
    struct whole_file_answer answer = *given;
    answer.path = path_from_top(call, given);

    ST_AUTO(round_release) struct file_round round = {.answer = &answer};
    int code = look_up(call->s, &round);
    if (code == STRATA_OK)
        code = check_first_round(call, &round);
    if (code != STRATA_OK)
        return code;

    /* Other processes may keep adding conflicts. So it answers no more than there were at first. */
    size_t first_count = round.count, answered = 0, answered_before;
    do {
        answered_before = answered;
        code = answer_round(call, &round, first_count, &answered);
        if (code == STRATA_OK)
            code = look_up(call->s, &round);
    } while (code == STRATA_OK && answered > answered_before);
    if (code != STRATA_OK)
        return action_fail_midway(call, code, answered);

    size_t settled = answered;
    if (answered + round.count < first_count)
        settled = first_count - round.count; /* the others closed along with those */
    return action_pack(call, "{s:s,s:I,s:I}", "file", answer.path, "count", (json_int_t)settled,
                       "open", (json_int_t)round.count);
}

void resolve_file_text(struct action_call *call, const struct whole_file_answer *answer)
{
    json_int_t count = json_integer_value(json_object_get(call->result, "count"));
    json_int_t open = json_integer_value(json_object_get(call->result, "open"));
    const char *digits = action_format(call, "%lld", count);

    const char *kept = "the latest versions", *why_open = "they changed meanwhile";
    if (answer->replica != NULL) {
        const char *replica = action_format(call, "%s", say_shown(answer->replica).text);
        kept = action_format(call, "the versions from %s", replica);
        why_open = action_format(call, "%s has no version there, or several", replica);
    }

    action_say_done(call, digits, "settled %s in %s with %s; the others stay in the history",
                    digits, say_shown(answer->path).text, kept);
    if (open > 0)
        action_warn(call, "%lld still open, because %s; see: strata pending", open, why_open);
}

void resolve_note_if_merged(struct action_call *call, const char *attribute)
{
    if (out_ends_with(attribute, STRATA_MERGE_MARK))
        action_note(call, "the file is as the merge left it; to change its text, edit it");
}
