/* doubted.h - see doubted.c. */
#ifndef ST_DOUBTED_H
#define ST_DOUBTED_H

#include "api/files/saves/new_save.h"

/* Makes each collected operation that removes such lines name their record, which lists them in `pending --unseen`. If
 * an entry is gone, it also gives a notice. */
void st_new_save_list_doubted(struct st_new_save *save);

#endif
