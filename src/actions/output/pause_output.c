/* pause_output.c - see pause_output.h. */
#include "actions/output/pause_output.h"

#include "actions/output/escapes_and_times.h"
#include "base/os/utf8_snprintf.h"

static int append_pause(void *list, const strata_pause *p)
{
    if (p->worker != NULL)
        return STRATA_OK;

    json_t *one = json_pack("{s:s?,s:s,s:b,s:s,s:o,s:o}", "channel", p->channel, "by", p->by,
                            "by_person", p->person != NULL, "reason", p->reason, "since",
                            out_json_time(p->since_ms), "until", out_json_time(p->until_ms));
    return json_array_append_new(list, one) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

int out_pauses(strata *s, json_t **out)
{
    *out = json_array();
    return *out != NULL ? strata_pause_each(s, append_pause, *out) : STRATA_NO_MEMORY;
}

struct out_pause_words out_pause_text(const json_t *pause)
{
    const char *channel = out_json_get(pause, "channel");
    const char *until = out_json_get(pause, "until");
    const char *reason = out_json_get(pause, "reason");

    struct out_pause_words plain;
    st_format_whole(plain.text, sizeof plain.text, "%s%s is paused by %.100s%s%s%s%s",
                    channel[0] != '\0' ? "channel " : "the workspace", channel,
                    out_holder(out_json_get(pause, "by")), until[0] != '\0' ? " until " : "", until,
                    reason[0] != '\0' ? ": " : "", out_excerpt(reason).text);

    struct out_pause_words words;
    out_clean(plain.text, words.text, sizeof words.text);
    return words;
}
