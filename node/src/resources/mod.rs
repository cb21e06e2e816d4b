//! The memory and file descriptors of this process, and how they are allocated.

mod files;
mod memory;
mod plan;
mod pressure;

pub use files::{FEWEST_FILES, FilesError, raise as raise_files};
pub use memory::{limit as memory_limit, used as memory_used};
pub use plan::{MAX_DELIVERY_CONNECTIONS, Plan};
pub use pressure::{HARD_PERCENT, MemoryMetrics, PERIOD, SOFT_PERCENT, watch};
