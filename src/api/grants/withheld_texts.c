/* withheld_texts.c - see withheld_texts.h. */
#include "api/grants/withheld_texts.h"

#include "engine/strong/rules/once_result.h"

struct st_command *st_command_with_text(struct st_command *commands, size_t count)
{
    for (struct st_command *c = commands; c < commands + count; c++) {
        struct st_str key = c->key;
        if (c->result.n > 0 && !st_take_text(&key, ST_ZONE_KEY_PREFIX))
            return c;
    }
    return NULL;
}

/* The record of a task's result comes from the entry. So the text needs a record of its own, which stays here. */
static int save_as_comment(strata *s, const struct st_command *c)
{
    ST_AUTO(st_buf_release) struct st_buf task = st_buf_new(), text = st_buf_new();
    st_buf_add_str(&task, c->key);
    st_buf_add_str(&text, c->result);
    if (task.failed || text.failed)
        return st_lib_no_memory(s);

    strata *writer = NULL;
    strata_options options = {
        .size = sizeof options, .state_dir = s->log.dir, .program = s->log.what};
    int code = strata_open(s->dir, &options, &writer, &s->error);
    if (code != STRATA_OK)
        return code;

    /* With the agent's name, the opening would count as another process of that agent. */
    strcpy(writer->agent, s->agent);
    code = strata_task_comment(writer, task.p, text.p);
    s->error = writer->error;
    writer->agent[0] = '\0';
    strata_close(writer);
    return code;
}

int st_text_withhold(strata *s, struct st_command *c, struct st_buf *stand_in)
{
    int code = STRATA_OK;
    if (c->kind == ST_CMD_CLAIM_FINISH || c->kind == ST_CMD_CLAIM_CHECKPOINT) {
        code = save_as_comment(s, c);
        st_buf_add_text(stand_in, "(in a comment, because the remote is public)");
    } else if (c->kind != ST_CMD_DESCRIBE) {
        struct st_once_result ran = {.exit = 0}; /* a result of another form replays as a success */
        (void)st_once_result_parse(c->result, &ran);
        st_buf_printf(stand_in, ST_ONCE_RESULT_OPENING "%d out=0 err=%zu cut=0\n%s", ran.exit,
                      strlen(ST_ONCE_WITHHELD_NOTE), ST_ONCE_WITHHELD_NOTE);
    }

    c->result = st_buf_str(stand_in);
    return stand_in->failed ? st_lib_no_memory(s) : code;
}
