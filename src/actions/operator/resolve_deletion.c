/* resolve_deletion.c - see resolve_deletion.h. */
#include "actions/operator/resolve_deletion.h"

#include "actions/operator/case_option.h"
#include "actions/pending/cases.h"
#include "api/internal/front_files.h"
#include "base/util/text_scan.h"

const struct param param_restore_deletion = {
    .name = "restore",
    .option = "--restore",
    .help = "undo a large removal from tracked files, or keep a deleted file that was edited",
    .type = PARAM_FLAG,
};
const struct param param_accept_deletion = {
    .name = "accept",
    .option = "--accept",
    .help = "accept such a removal or deletion; for a rename, the edits move to the new name",
    .type = PARAM_FLAG,
};

/* NULL: the id is not that of a deletion. */
static const char *key_of(const struct action_call *call)
{
    struct st_str id = st_str_of(action_text(call, &param_case));
    return id.n > 0 && st_take_text(&id, CASE_DELETION_PREFIX) ? id.p : NULL;
}

static int count_answers(const struct action_call *call)
{
    return action_given(call, &param_restore_deletion) + action_given(call, &param_accept_deletion);
}

bool resolve_is_about_deletion(const struct action_call *call)
{
    return key_of(call) != NULL || count_answers(call) > 0;
}

static int refuse_settled(struct action_call *call, const char *id)
{
    action_refuse(call, STRATA_NOT_FOUND, CASE_GONE_HINT, "%s",
                  case_gone_message(call->s, id).text);
    return action_recommend(call, "pending");
}

static bool names_file_item(const struct action_call *call)
{
    return st_text_starts(st_str_of(action_text(call, &param_case)), "file:");
}

/* The id has the time of the deletion, so an answer to an earlier one finds no item. */
static int resolve_return(struct action_call *call, const char *id, bool keeps)
{
    json_auto_t *found = NULL;
    int code = cases_list(call->s, &(struct case_query){.id = id}, &found);
    const json_t *item = json_array_get(json_object_get(found, "cases"), 0);
    const char *path = out_json_get(item, "subject");
    if (code == STRATA_OK && path[0] == '\0')
        return refuse_settled(call, id);

    size_t count = 1;
    bool is_rename = json_object_get(json_object_get(item, "evidence"), "new_paths") != NULL;
    if (code == STRATA_OK)
        code = is_rename ? st_rename_answer(call->s, path, keeps, &count)
                         : st_return_answer(call->s, path, keeps);
    if (code != STRATA_OK)
        return code;
    if (count == 0)
        return refuse_settled(call, id);
    return action_pack(call, "{s:s,s:b,s:I,s:b}", "settled", id, "restored", keeps, "count",
                       (json_int_t)count, "moved", is_rename && !keeps);
}

int resolve_deletion(struct action_call *call, bool has_other_options)
{
    const char *key = key_of(call);
    if (key == NULL && !names_file_item(call))
        return action_usage(call, "--restore and --accept need the ID of a deletion from "
                                  "`strata pending`");
    if (count_answers(call) != 1 || has_other_options)
        return action_usage(call, "answer a deletion with either --restore or --accept");

    const char *id = action_text(call, &param_case);
    bool restores = action_given(call, &param_restore_deletion);
    if (key == NULL)
        return resolve_return(call, id, restores);

    size_t count;
    int code = st_removal_answer(call->s, key, restores, &count);
    if (code != STRATA_OK)
        return code;

    if (count == 0)
        return refuse_settled(call, id);
    return action_pack(call, "{s:s,s:b,s:I}", "settled", id, "restored", restores, "count",
                       (json_int_t)count);
}

int resolve_accept_unseen_removals(strata *s, size_t *count)
{
    json_auto_t *removals = NULL;
    int code = cases_unseen_removals(s, &removals);
    for (size_t i = 0; code == STRATA_OK && i < json_array_size(removals); i++) {
        const char *id = out_json_get(json_array_get(removals, i), "id");
        code = st_removal_answer(s, id + strlen(CASE_DELETION_PREFIX), false, &(size_t){0});
        *count += code == STRATA_OK;
    }
    return code;
}

void resolve_say_deletion(struct action_call *call)
{
    const char *id = out_json_get(call->result, "settled");
    json_int_t count = json_integer_value(json_object_get(call->result, "count"));
    struct say_words files = say_count((uint64_t)count, "file", "files");
    bool restores = action_given(call, &param_restore_deletion);
    if (json_is_true(json_object_get(call->result, "moved")))
        action_say_done(call, id, "moved the edits of %s to the new name, and removed the old one",
                        files.text);
    else if (names_file_item(call) && restores)
        action_say_done(call, id, "kept the %s", count == 1 ? "file" : "files");
    else if (names_file_item(call))
        action_say_done(call, id, "deleted the file; its text stays in the history");
    else if (restores)
        action_say_done(call, id, "restored %s", files.text);
    else
        action_say_done(call, id, "accepted the removal from %s; the text stays in the history",
                        files.text);
}
