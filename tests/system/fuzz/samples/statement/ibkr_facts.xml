<FlexQueryResponse><FlexStatements><FlexStatement>
<Transfers><Transfer symbol='A' date='20230105' direction='IN' quantity='100' positionAmount='500'/></Transfers>
<CorporateActions>
<CorporateAction symbol='A.OLD' dateTime='20230315;202500' description='A(US01) SPLIT 1 FOR 5 (A.OLD, A, US01)' quantity='-100'/>
<CorporateAction symbol='A' dateTime='20230315;202500' description='A(US01) SPLIT 1 FOR 5 (A, A, US02)' quantity='20'/>
</CorporateActions>
<CashTransaction type='Dividends' symbol='A' dateTime='20230630' description='A(US02) CASH DIVIDEND USD 0.25 PER SHARE' amount='5'/>
<ChangeInDividendAccrual symbol='A' exDate='20230609' payDate='20230630' grossRate='0.25'/>
</FlexStatement></FlexStatements></FlexQueryResponse>
