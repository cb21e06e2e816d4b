//! `/requests/groups`: group managers decide who joins their groups, and for how long.

mod decide;
mod ends;
mod show;

pub(crate) use decide::submit as decide;
pub(crate) use ends::{show as show_ends, submit as extend};
pub(crate) use show::show;
