//! Tests the packages on hosts with a real systemd: setup, use, upgrade and removal.
//!
//! `scripts/package.sh` builds them, and `make test` calls that script. `WOAD_PACKAGES` specifies their directory.

mod ansible;
mod guide;
mod image;
mod install_and_upgrade;
mod load;
mod package_files;
mod rpm;
mod systemd_unit;
