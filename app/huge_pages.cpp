// What the allocator of the programs is told before main: memory in huge pages. The journal's newest rows go to memory that was
// never touched before, and there a fault for every 4 KiB costs more than the copy. All threads share one arena, because an actor
// changes threads, and each arena would grow to the size of the widest step.
extern "C" {
extern const char* malloc_conf;
const char* malloc_conf = "thp:always,narenas:1";
}
