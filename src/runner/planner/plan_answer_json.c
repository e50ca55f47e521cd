/* plan_answer_json.c - finds the JSON object in a model's answer. A retry costs money and minutes, so a slip
 * that has only one reading is accepted. */
#include "runner/planner/plan.h"

#define WHITE_SPACE " \t\r\n"

struct st_str plan_without_reasoning(struct st_str answer)
{
    static const char *const tags[][2] = {
        {"<think>", "</think>"}, {"<thinking>", "</thinking>"}, {"<reasoning>", "</reasoning>"}};

    for (size_t i = 0; i < sizeof tags / sizeof *tags; i++) {
        const char *start = st_text_find(answer, tags[i][0]);
        const char *end = st_text_find(answer, tags[i][1]);
        struct st_str before = {answer.p, start != NULL ? (size_t)(start - answer.p) : 0};

        /* Behind a brace or a heading, the tag is a part of the answer. Some clients omit the opening one. */
        bool is_quoted = st_text_find(before, "{") != NULL || st_text_find(before, "#") != NULL;
        if (end != NULL && !is_quoted)
            return st_text_from(answer, (size_t)(end - answer.p) + strlen(tags[i][1]));
    }
    return answer;
}

const char *plan_beginning_of(struct plan *p, struct st_str answer)
{
    struct st_str start = st_text_cut(st_text_trim(answer, WHITE_SPACE), SAY_VALUE_SHOWN);
    return plan_format(p, "%.*s", (int)start.n, start.p);
}

static struct st_str skip_space(struct st_str text)
{
    while (text.n > 0 && text.p[0] != '\0' && strchr(WHITE_SPACE, text.p[0]) != NULL)
        st_take_front(&text, 1);
    return text;
}

/* The rest of the text from the first brace that stands before a member of an answer. Empty if there is none. */
static struct st_str find_answer(struct st_str text)
{
    for (; text.n > 0; st_take_front(&text, 1)) {
        struct st_str member = text.p[0] == '{' ? skip_space(st_text_from(text, 1)) : ST_STR("");
        if (st_text_starts(member, "\"common\"") || st_text_starts(member, "\"tasks\"") ||
            st_text_starts(member, "\"left_out\""))
            break;
    }
    return text;
}

/* Words before the object may have braces too. But the object may also begin with a member of the model's own. */
static struct st_str find_object(struct st_str answer)
{
    struct st_str object = find_answer(answer);
    const char *brace = st_text_find(answer, "{");
    return object.n > 0 || brace == NULL ? object
                                         : st_text_from(answer, (size_t)(brace - answer.p));
}

/* Spaces take their place, so the positions in errors stay right. */
static struct st_str without_trailing_commas(struct plan *p, struct st_str text)
{
    char *copy = memcpy(plan_take(p, text.n, 1), text.p, text.n);
    bool in_string = false;
    for (size_t i = 0; i < text.n; i++) {
        if (in_string && copy[i] == '\\') {
            i++;
        } else if (copy[i] == '"') {
            in_string = !in_string;
        } else if (!in_string && copy[i] == ',') {
            struct st_str next = skip_space(st_text_from(text, i + 1));
            if (st_text_starts(next, "}") || st_text_starts(next, "]"))
                copy[i] = ' ';
        }
    }
    return (struct st_str){copy, text.n};
}

json_t *plan_parse_answer(struct plan *p, struct st_str answer)
{
    answer = plan_without_reasoning(answer);
    struct st_str text = find_object(answer);
    if (text.n == 0) {
        plan_fault(p, "it has no JSON object, but begins: %s", plan_beginning_of(p, answer));
        return NULL;
    }

    text = without_trailing_commas(p, text);
    json_error_t error;
    json_t *root =
        json_loadb(text.p, text.n, JSON_DISABLE_EOF_CHECK | JSON_REJECT_DUPLICATES, &error);
    if (root == NULL) {
        /* A cut within a word or a string is a wrong token to the parser. */
        bool ends_object = st_text_find(st_text_from(text, (size_t)error.position), "}") != NULL;
        bool stops_at_brace = error.position > 0 && text.p[error.position - 1] == '}';
        bool is_cut = json_error_code(&error) == json_error_premature_end_of_input ||
                      (!ends_object && !stops_at_brace);
        plan_fault(p, "its JSON is %s: %s (line %d)", is_cut ? "cut off" : "broken", error.text,
                   error.line);
        return NULL;
    }

    if (find_answer(st_text_from(text, (size_t)error.position)).n > 0)
        plan_fault(p, "it has more than one JSON object");
    return root;
}
