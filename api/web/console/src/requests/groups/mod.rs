//! `/requests/groups`: group managers decide who joins their groups, and for how long.

mod decide;
mod expiring;
mod show;

pub(crate) use decide::submit as decide;
pub(crate) use expiring::{show as show_expiring, submit as extend};
pub(crate) use show::show;
