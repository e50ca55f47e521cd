/* case_option.c - see case_option.h. */
#include "actions/operator/case_option.h"

#include "actions/pending/cases.h"

const struct param param_case = {
    .name = "id",
    .placeholder = "ID",
    .type = PARAM_WORD,
};

const char *case_id(struct action_call *call)
{
    /* Only the id of a conflict has a checksum. The other ids have a colon, and may have dots. */
    const char *id = action_text(call, &param_case);
    if (id == NULL || strchr(id, ':') != NULL)
        return id;
    return action_format(call, "%.*s", (int)strcspn(id, "."), id);
}

struct say_words case_gone_message(strata *s, const char *id)
{
    json_auto_t *settled = NULL;
    bool is_known = case_settled(s, id, &settled) == STRATA_OK && settled != NULL;

    struct say_words message;
    if (is_known)
        (void)snprintf(message.text, sizeof message.text,
                       "%.500s is not pending; it is settled already: %.2000s (%.100s)",
                       say_shown(id).text, out_json_get(settled, "text"),
                       say_age(out_json_get_ms(settled, "time")).text);
    else
        (void)snprintf(message.text, sizeof message.text,
                       "%.500s is not pending; perhaps it is settled already", say_shown(id).text);
    return message;
}
