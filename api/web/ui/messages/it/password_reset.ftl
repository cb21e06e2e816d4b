# Password reset by email.
forgotten-link = Password dimenticata?
forgotten-title = Password dimenticata?
forgotten-text = Indichi il Suo account. Riceverà un’e-mail con un link per scegliere una nuova password.
forgotten-submit = Inviami il link
forgotten-expired = Questo modulo era scaduto. Lo invii di nuovo.
forgotten-sent-title = Controlli la posta
forgotten-sent = Se l’account esiste, è partita un’e-mail verso il suo indirizzo. Il link che contiene vale una sola volta, entro un’ora.
forgotten-none = Dopo qualche minuto non è arrivato nulla? Guardi anche nella posta indesiderata, poi si rivolga a { $contact }.
forgotten-none-general = Dopo qualche minuto non è arrivato nulla? Guardi anche nella posta indesiderata, poi si rivolga a un amministratore di { $organisation }.
forgotten-again = Richiedi un nuovo link
