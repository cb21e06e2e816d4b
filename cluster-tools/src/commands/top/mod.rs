//! `woadctl top`: a live view of the cluster.

mod keys;
mod look;
mod view;

use std::io::{self, IsTerminal as _};
use std::time::Duration;

use clap::Args;
use ratatui::DefaultTerminal;

use super::Operator;
use super::token::whole_seconds;
use crate::failure::Failure;
use look::Look;
use view::View;

#[derive(Args)]
pub(crate) struct TopArgs {
    /// Refresh interval.
    #[arg(long, value_name = "TIME", default_value = "2s", value_parser = whole_seconds)]
    every: Duration,
    /// Take two samples, print the result and exit. This is also the behaviour when standard output is not a terminal.
    #[arg(long)]
    once: bool,
}

pub(crate) async fn run(operator: &Operator, args: TopArgs) -> Result<(), Failure> {
    let first = Look::take(operator).await?;
    if args.once || !operator.output.is_table() || !io::stdout().is_terminal() {
        tokio::time::sleep(args.every).await;
        let second = Look::take(operator).await?;
        return operator.output.show(&second.figures, |_| View::new(&second, Some(&first)).text());
    }
    let mut terminal = ratatui::try_init().map_err(Failure::Machine)?;
    let ended = live(operator, args.every, first, &mut terminal).await;
    ratatui::restore();
    ended
}

async fn live(
    operator: &Operator,
    every: Duration,
    mut now: Look,
    terminal: &mut DefaultTerminal,
) -> Result<(), Failure> {
    let mut view = View::new(&now, None);
    loop {
        terminal.draw(|frame| frame.render_widget(&view, frame.area())).map_err(Failure::Machine)?;
        if keys::end_within(every).await.map_err(Failure::Machine)? {
            return Ok(());
        }
        // If the node is restarting or unreachable, keep the last view and show the error above it.
        match Look::take(operator).await {
            Ok(next) => {
                view = View::new(&next, Some(&now));
                now = next;
            }
            Err(failure) => view.complain(&failure.to_string()),
        }
    }
}
