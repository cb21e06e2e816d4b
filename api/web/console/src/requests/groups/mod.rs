//! `/requests/groups`: group managers decide who joins their groups, and for how long.

mod expiring;
mod show;
mod submit;

pub(crate) use expiring::{show as show_expiring, submit as extend};
pub(crate) use show::show;
pub(crate) use submit::submit as decide;
