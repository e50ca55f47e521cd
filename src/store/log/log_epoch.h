/* log_epoch.h - the limit of epochs, for those who warn of it. */
#ifndef ST_STORE_LOG_LOG_EPOCH_H
#define ST_STORE_LOG_LOG_EPOCH_H

#include <stddef.h>

/* How many epochs all copies of a workspace can have together. */
size_t st_epochs_max(void);

#endif
