//! The fuzz targets, one per file.

macro_rules! declare_targets {
    ($($name:ident),*) => {
        $(pub mod $name;)*

        /// All fuzz targets.
        pub static TARGETS: &[&crate::Target] = &[$(&$name::TARGET),*];
    };
}

crate::for_each_target!(declare_targets);

/// Returns the target with the given name.
#[must_use]
pub fn by_name(name: &str) -> Option<&'static crate::Target> {
    TARGETS.iter().find(|target| target.name == name).copied()
}
