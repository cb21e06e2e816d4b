# One-time links.
link-title-administrator = Il Suo account di amministrazione
link-title-password = Imposti la Sua password
link-text = Qui sceglie la password dell’account { $user } presso { $organisation }. Questo link vale una sola volta.
link-submit = Imposta la password
