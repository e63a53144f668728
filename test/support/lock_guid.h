/* lock_guid.h - a guid that makes an item without a token a lock. */
#ifndef TEST_SUPPORT_LOCK_GUID_H
#define TEST_SUPPORT_LOCK_GUID_H

/* The base64 of the 64 bytes 1, 2, 3 and so on. */
#define LOCK_GUID_BASE64                                                                           \
    "AQIDBAUGBwgJCgsMDQ4PEBESExQVFhcYGRobHB0eHyAhIiMkJSYnKCkqKywtLi8wMTIzNDU2Nzg5Ojs8PT4/QA=="

#endif
