//! Keyboard handling for quitting the live view.

use std::io;
use std::time::{Duration, Instant};

use ratatui::crossterm::event::{self, Event, KeyCode, KeyEvent, KeyModifiers};

fn ends(key: KeyEvent) -> bool {
    let interrupted = key.code == KeyCode::Char('c') && key.modifiers.contains(KeyModifiers::CONTROL);
    interrupted || matches!(key.code, KeyCode::Char('q' | 'Q') | KeyCode::Esc)
}

/// Waits until the timeout passes or the terminal is resized. Returns whether the user asked to quit.
pub(super) async fn end_within(time: Duration) -> io::Result<bool> {
    let until = Instant::now() + time;
    let wait = move || {
        while event::poll(until.saturating_duration_since(Instant::now()))? {
            match event::read()? {
                Event::Key(key) if ends(key) => return Ok(true),
                Event::Resize(..) => return Ok(false),
                _ => {}
            }
        }
        Ok(false)
    };
    tokio::task::spawn_blocking(wait).await.map_err(io::Error::other)?
}
