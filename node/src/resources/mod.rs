//! The memory and file descriptors of this process, and how they are allocated.

mod memory;
mod open_files;
mod plan;
mod pressure;

pub use memory::{memory_limit, memory_used};
pub use open_files::{MIN_OPEN_FILES, OpenFileLimitError, raise_limit as raise_open_file_limit};
pub use plan::{MAX_DELIVERY_CONNECTIONS, ResourcePlan};
pub use pressure::{HARD_PERCENT, MemoryMetrics, SAMPLE_INTERVAL, SOFT_PERCENT, watch};
