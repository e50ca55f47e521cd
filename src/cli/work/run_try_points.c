/* run_try_points.c - how a trial tells a person about one point. */
#include "cli/work/run_trial.h"

#define TAIL_LINES_MAX 20
/* Lines below a point begin where its text does. */
#define INDENT "                  "

const char *trial_last_lines(struct trial *t, struct st_str output)
{
    while (output.n > 0 && output.p[output.n - 1] == '\n')
        output.n--;

    size_t start = output.n;
    for (size_t lines = 0; start > 0; start--)
        if (output.p[start - 1] == '\n' && ++lines == TAIL_LINES_MAX)
            break;
    st_take_front(&output, start);

    const char *tail = "";
    while (output.n > 0) {
        struct st_str line = st_take_until(&output, '\n');
        tail = cli_format(t->c, "%s%s\n", tail, say_cut(line.p, line.n, SAY_CUT_MAX).text);
    }
    return tail;
}

static const char *result_word(enum trial_result result)
{
    if (result == TRIAL_OK)
        return "ok";
    return result == TRIAL_WARNING ? "warning" : "failed";
}

static void print_output(FILE *stream, const char *indent, const char *output)
{
    for (struct st_str rest = st_str_of(output != NULL ? output : ""); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        (void)fprintf(stream, "%s| %.*s\n", indent, (int)line.n, line.p);
    }
}

static void print_point(struct trial *t, const struct trial_point *point)
{
    say_line(stdout, "%-8s %-8s %s", result_word(point->result), point->name, point->text);
    print_output(stdout, INDENT, point->output);
    if (point->remedy != NULL)
        say_line(stdout, INDENT "remedy: %s", point->remedy);
    (void)cli_flush(t->c);
}

static void set_text(json_t *object, const char *key, const char *text)
{
    if (text != NULL && text[0] != '\0')
        out_need_memory(json_object_set_new(object, key, cli_string(text)) == 0);
}

static void add_json(struct trial *t, const struct trial_point *point)
{
    json_t *entry =
        json_pack("{s:s,s:s}", "point", point->name, "result", result_word(point->result));
    out_need_memory(entry != NULL);

    set_text(entry, "text", point->text);
    set_text(entry, "target", t->rule != NULL ? t->rule->parts.rule.target : NULL);
    set_text(entry, "remedy", point->remedy);
    set_text(entry, "output", point->output);
    if (point->is_timed) {
        json_t *duration = json_integer((json_int_t)point->duration_ms);
        out_need_memory(json_object_set_new(entry, "duration_ms", duration) == 0);
    }
    out_need_memory(cli_append(t->points, entry) == 0);
}

static void warn(struct trial *t, const struct trial_point *point)
{
    cli_warn(t->c, "%s", point->text);
    if (!t->c->json)
        print_output(stderr, "  ", point->output);
    if (point->remedy != NULL)
        cli_note(t->c, "%s", point->remedy);
}

static void refuse_run(struct trial *t, const struct trial_point *point)
{
    if (!t->c->json)
        print_output(stderr, "  ", point->output);
    t->status = cli_error(t->c, STRATA_INVALID, point->remedy, "%s", point->text);
}

void trial_tell(struct trial *t, struct trial_point point)
{
    /* A command that a signal has ended says nothing about the project. */
    if (t->status != 0 || trial_is_interrupted())
        return;

    if (point.result >= TRIAL_FAILED)
        t->failures++;

    if (t->is_asked_for && t->c->json)
        add_json(t, &point);
    else if (t->is_asked_for && (point.result != TRIAL_OK || !t->c->quiet))
        print_point(t, &point);
    else if (point.result == TRIAL_HOPELESS)
        refuse_run(t, &point);
    else if (point.result != TRIAL_OK)
        warn(t, &point);
}
