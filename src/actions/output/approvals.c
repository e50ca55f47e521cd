/* approvals.c - see approvals.h. */
#include "actions/output/approvals.h"

#include "engine/core/stored_phrases.h"

#include <string.h>
#include <strings.h>

bool question_is_of_fresh_check(const char *question)
{
    return strstr(question, ST_PHRASE_FRESH_FAILED ST_PHRASE_FIX_QUESTION) != NULL;
}

bool question_is_for_approval(const char *question)
{
    return strcmp(question, ST_PHRASE_ADDED) == 0 || question_is_of_fresh_check(question);
}

static bool begins_with_yes(const char *text)
{
    static const char *const words[] = {"y", "yes", "ok", "okay", "approve", "approved"};
    size_t size = strcspn(text, " \r\n.,:;!");
    for (size_t i = 0; i < sizeof words / sizeof *words; i++)
        if (strlen(words[i]) == size && strncasecmp(text, words[i], size) == 0)
            return true;
    return false;
}

bool question_takes_answer(const char *question, const char *answer)
{
    return !question_is_for_approval(question) || begins_with_yes(answer);
}
