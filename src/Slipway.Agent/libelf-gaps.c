// Debian 13's libelf.a calls these two functions and lacks them (sourceware bug 32293). The linker takes this file only then.
//
// They set up and free the cache of elf_getdata_rawchunk, which libbpf never calls, so they have nothing to do. If that changes, the link
// fails, because the functions that fill the cache are missing too.

void eu_search_tree_init(void *cache) {}

void eu_search_tree_fini(void *cache, void (*free_entry)(void *)) {}
