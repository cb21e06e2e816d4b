# Pages for approving or rejecting registration requests.
requests-pages = Anträge
requests-registrations = Konten
requests-groups = Mitgliedschaften
requests-invitations = Einladungen
requests-count =
    { $count ->
        [0] Niemand wartet auf Ihre Entscheidung.
        [one] 1 Person möchte ein Konto.
       *[other] { $count } Personen möchten ein Konto.
    }
requests-found =
    { $count ->
        [0] Niemand, der wartet, hat diese Wörter im Namen oder in der Adresse.
        [one] 1 Person, die wartet, hat diese Wörter im Namen oder in der Adresse.
       *[other] { $count } Personen, die warten, haben diese Wörter im Namen oder in der Adresse.
    }
requests-search = Name oder E-Mail
requests-choose = Auswählen:
requests-more = Einzelheiten
requests-unproved = E-Mail unbestätigt
requests-waits = Wartet seit { $duration }
requests-decide = Ausgewählte Anfragen
requests-decide-one = Ihre Entscheidung
requests-intro = Entscheiden Sie, wer beitritt, und laden Sie neue Benutzer ein.
requests-request = Anfrage
requests-status = Status
requests-empty = Keine Anfragen
requests-empty-text = Hier erscheinen Anfragen für ein Konto.
group-requests-empty-text = Hier erscheinen Beitrittsanfragen für die Gruppen, die Sie verwalten.
requests-select-hint = Wählen Sie Anfragen aus, um sie abzulehnen oder mehrere zugleich anzunehmen.
requests-approve = Annehmen
requests-reject-title = Ablehnen…
requests-reason = Grund
requests-tell = Per E-Mail benachrichtigen
requests-reject = Ablehnen
requests-none-chosen = Sie haben niemanden ausgewählt, daher ist nichts geschehen.

requests-approved = { $name } hat ein Konto.
requests-rejected = { $name } ist abgelehnt.
requests-approved-by = { $name } hat ein Konto: { $by } hat es vor Ihnen angenommen.
requests-rejected-by = { $name } wurde von { $by } abgelehnt.
requests-waits-on = { $name } wartet weiter. { $reason }
requests-name-taken = Den Benutzernamen hat schon jemand.
requests-email-taken = Diese E-Mail-Adresse hat schon ein Mitglied.
requests-certificate-taken = Dieses Zertifikat hat schon ein Mitglied.
requests-linked-account = Anmeldung mit
requests-explain-erased = Adresse oder Zertifikat gehörten jemandem, der gelöscht wurde. Die Betreiber dieses Dienstes können sie zurückgeben.
requests-explain-other = So wie beantragt ließ sich das Konto nicht anlegen.

requests-alike = Vielleicht { $name }: { $reason }.
requests-alike-certificate = gleiches Zertifikat
requests-alike-certificate-name = gleicher Name im Zertifikat
requests-alike-address = gleiche E-Mail-Adresse
requests-alike-name = ähnlicher Name
requests-ask = Fragen, ob das ihr Konto ist
requests-asked = Die Person wurde per Mail gefragt, ob das ihr Konto ist.
requests-ask-done = Die Frage ist unterwegs. Sagt die Person ja, bekommt ihr Konto, was sie beantragt hat.
requests-invited = Wurde unter { $address } eingeladen und bewirbt sich mit einer anderen Adresse.
requests-invited-lapsed = Wurde von jemandem eingeladen, der nicht mehr einladen darf.
requests-invited-gone = Kam über eine Einladung, die nicht mehr gilt: Jemand anderes hat sie genutzt, oder sie wurde zurückgezogen oder ist abgelaufen.

requests-explain = Warum die Person mitmachen möchte
requests-since = Beantragt am
requests-state-new = Die Adresse ist noch nicht bestätigt. Sie können trotzdem entscheiden.
requests-state-confirmed = Die Adresse ist bestätigt, und jemand muss entscheiden.
requests-state-approved = Dieser Antrag ist angenommen.
requests-state-rejected = Dieser Antrag ist abgelehnt.
requests-again-title = Kam die Mail nicht an?
requests-again-text = Die Person bekommt einen neuen Link, und der frühere endet. Ist die Adresse falsch, berichtigen Sie sie hier.
requests-again = Mail noch einmal senden
requests-again-done = Die Mail ist unterwegs.
requests-email-unavailable = Gerade lässt sich keine Mail senden. Versuchen Sie es später noch einmal.
requests-changed = Das hat sich inzwischen geändert, daher ist nichts geschehen.
