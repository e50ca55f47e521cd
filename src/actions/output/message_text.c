/* message_text.c - see message_text.h. */
#include "actions/output/message_text.h"

#include "actions/output/escapes_and_times.h"
#include "actions/output/print_lines.h"

void out_put_message(FILE *f, const strata_message *message)
{
    say_put(f, "%s  %s", message->id, say_origin(message->from, "", message->time_ms).text);
    if (message->answers[0] != '\0')
        say_put(f, ", in answer to %s", message->answers);

    (void)fputs(": ", f);
    out_put_text(f, message->text, message->text_size, 0);
    (void)fputc('\n', f);

    if (message->data_size > 0) {
        (void)fputs("data  ", f);
        out_put_text(f, message->data, message->data_size, 0);
        (void)fputc('\n', f);
    }
    if (message->question)
        say_line(f, "to answer: strata reply %s \"...\"", message->id);
}
