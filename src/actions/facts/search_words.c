/* search_words.c - the action `search`. */
#include "actions/facts/search_words.h"

#include "actions/dispatch/access_token_scope.h"
#include "actions/output/search_output.h"

/* Of all words together, with the spaces between them. */
#define WORDS_SIZE_MAX 4094

static const struct param param_words = {
    .name = "words",
    .placeholder = "WORDS",
    .type = PARAM_WORD,
    .traits = PARAM_REQUIRED | PARAM_LIST,
};
static const struct param param_partial = {
    .name = "partial",
    .option = "--partial",
    .help = "give partial matches with --json and --quiet, too",
    .type = PARAM_FLAG,
};

/* NULL: they are too long. */
static const char *joined_words(struct action_call *call)
{
    const char *const *words = action_list(call, &param_words);
    char *joined = action_memory(call, WORDS_SIZE_MAX + 1);
    char *end = joined;

    for (size_t i = 0; words[i] != NULL; i++) {
        const char *space = i > 0 ? " " : "";
        size_t size = (size_t)(end - joined) + strlen(space) + strlen(words[i]);
        if (size > WORDS_SIZE_MAX)
            return NULL;

        end = stpcpy(end, space);
        end = stpcpy(end, words[i]);
    }
    return joined;
}

static void begin_partial_matches(struct action_call *call)
{
    struct search_findings *findings = call->shown;
    findings->partial = true;
    call->limit_default = OUT_PARTIAL_MATCHES;

    if (call->out != NULL) {
        action_note(call, "nothing has all the words; the best partial matches follow");
        action_show_notes(call);
    }
}

static int list_match(void *arg, const strata_match *match)
{
    struct action_call *call = arg;
    if (!rights_allow_entity(call, match->attribute->entity, NULL))
        return 0;
    if (match->partial && call->listed == 0)
        begin_partial_matches(call);
    if (!action_list_next(call))
        return 1;

    if (call->out == NULL)
        return action_list_append(call, out_json_match(match));

    if (call->caller.quiet && !match->partial)
        out_put_attribute(call->out, out_now_ms(), match->attribute);
    else
        out_put_match(call->out, out_now_ms(), match);
    return 0;
}

static int search(struct action_call *call)
{
    strata_search_query query = {
        .size = sizeof query,
        .words = joined_words(call),
        .limit = action_list_limit(call),
        .partial = !call->caller.is_script || action_given(call, &param_partial),
    };
    if (query.words == NULL)
        return action_refuse(call, STRATA_LIMIT, NULL, "%s is longer than the limit of %d bytes",
                             action_label(call, &param_words), WORDS_SIZE_MAX);

    /* A secret does not open every match, so the library cannot know how many are enough. */
    if (call->caller.secret != NULL)
        query.limit = 0;

    /* JSON is promised to have all matches. So only the text hides the messages of others. */
    if (call->out != NULL)
        query.agent = call->caller.agent != NULL ? call->caller.agent : "";

    call->shown = action_memory(call, sizeof(struct search_findings));
    int code = strata_search_each(call->s, &query, list_match, call);
    if (code != STRATA_OK && code != STRATA_NOT_FOUND)
        return code;

    if (call->out == NULL)
        return action_pack(call, "{s:o,s:b,s:n}", "matches", action_list_json(call), "more",
                           call->more, "next");

    if (call->more)
        action_note(call, "there is more; --limit N prints more");
    else if (call->listed == 0)
        action_note(call, "nothing found");
    return STRATA_OK;
}

const struct action search_actions[] = {
    {
        .name = "search",
        .params = {&param_words, &param_limit, &param_partial},
        .arguments = "WORDS",
        .offered = TO_CLI | TO_MCP | TO_PAGE | TO_HTTP,
        .reads = true,
        .run = search,
        .summary = "search facts, tasks and tracked files for words",
        .details = "A match has each word in the entity's name, the attribute's name or the "
                   "value. Matches of whole words come first, then matches of prefixes. Words "
                   "are also found inside Chinese and Japanese text. For a tracked file, it "
                   "shows the matching lines with their numbers.\n\n"
                   "If nothing has all the words, the best 10 partial matches follow, each "
                   "marked [partial]. So you can ask a question. The exit code is 0, also if "
                   "nothing is found.\n\n"
                   "It shows only the messages that you sent or received. --json has all "
                   "matches.\n\n"
                   "A search first indexes what is new. If that is very much, it answers early, "
                   "and says how far it has come. --json and --limit 0 wait for the whole index.",
        .examples = {{"strata search api port", "facts with both words"},
                     {"strata search \"which database for billing\"",
                      "the facts that come closest"}},
    },
    {0},
};
